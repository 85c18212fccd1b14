package dev.quorate.core.coordination.scan;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.linearizable.RegisterScan;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.PageEntries;
import dev.quorate.core.coordination.request.PageRetries;
import dev.quorate.core.coordination.request.TypeChecks;
import dev.quorate.core.coordination.scan.SlotScan.OwnerChoice;
import dev.quorate.core.coordination.scan.SlotScan.ScanQuorum;
import dev.quorate.core.coordination.scan.SlotScan.SlotPage;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientScan.ScanAnswer;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.ScanToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Answers one page of a scan. It goes through the slots in the order of the hashes, and its whole state is the next hash: so any node continues a scan,
 * also after slots have moved or were split. Confined to the event loop.
 */
public final class ScanCoordinator {
    /** Merging and signing a whole page at once would hold other clients up for milliseconds. */
    private static final int KEYS_OF_A_STEP_BESIDE_CLIENTS = 192;

    /** Hashes spread records evenly, so the slots of one step predict the size of so many times as many. */
    private static final int MAX_WIDENING = 16;

    /** The most in the first step of a page. */
    private static final int LARGE_SLOTS_AT_ONCE = 16;

    // While each slot takes its own requests, a step has more only if they have few records together, matching or not.
    private static final int SMALL_SLOTS_AT_ONCE = 256;
    private static final int RECORDS_OF_SMALL_SLOTS = 2048;

    private final LocalReplica local;
    private final NodeContext node;
    private final ClientGate gate;
    private final RegisterCoordinator registers;
    private final LocalDatacenter datacenter;
    private final Capacity capacity;
    private final ScanToken tokens;
    private final Metrics.Counter pages;
    private final Metrics.Counter requestsSent;
    private final Metrics.Counter notReached;
    private final BackgroundThrottle throttle;

    public ScanCoordinator(
            LocalReplica local,
            ClientGate gate,
            RegisterCoordinator registers,
            LocalDatacenter datacenter,
            Capacity capacity,
            BackgroundThrottle throttle,
            ScanToken tokens) {
        this.local = local;
        this.node = local.node();
        this.gate = gate;
        this.registers = registers;
        this.datacenter = datacenter;
        this.capacity = capacity;
        this.tokens = tokens;
        this.throttle = throttle;

        this.pages = node.metrics().counter("scan_pages_total", "Pages of scans coordinated");
        this.requestsSent = node.metrics().counter("scan_requests_total", "Requests to owners for pages of scans");
        this.notReached = node.metrics()
                .counter("scan_slots_not_reached_total", "Slots of scans left for a later step: an answer was full");
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void scan(ClientScan scan, OwnNode own, Duration timeout, Consumer<Result<ScanAnswer>> done) {
        try {
            PageAttempt attempt = new PageAttempt(GroupedScans.prepare(scan, local.keyspace()), own, timeout, done);
            pages.increment();
            attempt.askSlots();
        } catch (ClientGate.RefusedException refused) {
            done.accept(Result.failed(refused.failure()));
        }
    }

    /** For the build of an index of that bucket. */
    public AllOwnersScan ofAllOwners(OwnNode own) {
        return new AllOwnersScan(local, own, new OwnerChoice(0, datacenter), requestsSent);
    }

    private List<ScanQuorum> quorums(ClientScan scan, List<Bucket> buckets) throws ClientGate.RefusedException {
        if (scan.consistency() == Consistency.LOCAL_QUORUM) {
            throw new ClientGate.RefusedException(Failure.of(Failure.Kind.QUORUM_INVALID)
                    .with("cause", "a scan has no local quorum; use quorum or one"));
        }
        SortedMap<Integer, Integer> byReplicas = new TreeMap<>();
        for (Bucket bucket : buckets) {
            int r = ClientGate.quorum("r", scan.r(), scan.consistency(), bucket.r(), bucket.n());
            if (bucket.type() == BucketType.LINEARIZABLE && r < bucket.r()) {
                // A scan of all buckets is not refused because of one, but reads it with its majority.
                if (scan.bucket() != null) {
                    TypeChecks.checkQuorum(bucket, scan.r(), scan.consistency(), null);
                }
                r = bucket.r();
            }
            byReplicas.merge(bucket.n(), r, Math::max);
        }
        return byReplicas.entrySet().stream()
                .map(quorum -> new ScanQuorum(quorum.getKey(), quorum.getValue()))
                .toList();
    }

    /** Estimates how many slots have so many records together, from the slots that this shard holds completely. */
    private int slotsWith(int records) {
        int log2Slots = node.table().log2Slots();
        int endSlot = local.range().endSlot(log2Slots);
        long sampled = 0;
        long counted = 0;
        for (int slot = local.range().firstSlot(log2Slots);
                slot < endSlot && sampled < SMALL_SLOTS_AT_ONCE && counted <= records;
                slot++) {
            if (local.ownership().owns(slot) && !local.recovering().mayLackAny(slot)) {
                sampled++;
                counted += local.root(slot).count();
            }
        }
        return (int) Math.max(1, Math.min(records * sampled / Math.max(1, counted), SMALL_SLOTS_AT_ONCE));
    }

    private final class PageAttempt {
        private final ClientScan scan;
        private final OwnNode own;
        private final Consumer<Result<ScanAnswer>> done;
        private final int bucketId;
        private final List<ScanQuorum> quorums;
        private final Bytes identity;
        private final PageEntries page;
        private final long deadlineNanos;
        private final long endNanos;
        private final long beganNanos = node.clock().nanos();
        private final long phaseEpoch = local.ownership().phaseEpoch();

        /** So many probably fit into a step, even if all their records match and have the largest size. */
        private final int fittingSlots;

        /** Every owner takes its share of the pages: reading the records limits a scan, not the network. */
        private final OwnerChoice choice = new OwnerChoice(node.random().nextInt(Integer.MAX_VALUE), datacenter);

        private final KeyHash start;
        private KeyHash next;
        private int slotsAtOnce;
        private int steps;
        private final boolean byOwner = node.ring().state().allows(Feature.SCANS_BY_OWNER);
        private boolean withinASlot;
        private boolean finished;

        PageAttempt(ClientScan scan, OwnNode own, Duration timeout, Consumer<Result<ScanAnswer>> done)
                throws ClientGate.RefusedException {
            this.scan = scan;
            this.own = own;
            this.done = done;
            String name = scan.bucket();
            List<Bucket> buckets = name == null ? local.keyspace().buckets() : List.of(gate.bucket(name));
            this.bucketId = name == null ? 0 : buckets.get(0).id();
            this.quorums = quorums(scan, buckets);
            ClientGate.checkFilters(scan.prefix(), scan.first(), scan.last());
            this.identity = Bytes.utf8(bucketId + " " + scan.detail() + " " + scan.first() + scan.last())
                    .concat(scan.prefix());
            KeyHash resumed = scan.pageToken().isEmpty() ? scan.first() : tokens.open(identity, scan.pageToken());
            if (resumed == null) {
                throw ClientGate.invalid(
                        "page_token",
                        "it is damaged, or belongs to another scan, cluster or bucket; repeat the fields of the first page, or begin again");
            }
            this.start = resumed;
            this.next = resumed;
            this.page = new PageEntries(local, gate, scan.detail(), scan.pageSize());
            this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
            this.endNanos = node.clock().nanos() + PageEntries.fillingNanos(timeout);
            this.fittingSlots = slotsWith(Math.min(
                    keysOfAStep(),
                    Math.max(1, PageEntries.MAX_BYTES / local.config().maxRecordBytes())));
            // The first step checks the estimate, since this replica may have missed many writes. It counts all
            // buckets,
            // so it is used only where the last page has ended within a slot, as nearly all pages of a large bucket do.
            int log2Slots = node.table().log2Slots();
            boolean beginsASlot = resumed.equals(KeyHash.firstOf(resumed.slot(log2Slots), log2Slots));
            this.slotsAtOnce =
                    byOwner && beginsASlot ? LARGE_SLOTS_AT_ONCE : Math.min(fittingSlots, LARGE_SLOTS_AT_ONCE);
        }

        void askSlots() {
            if (phaseEpoch != local.ownership().phaseEpoch()) {
                // The quorums of this page are those of fewer replicas (rules.md H4).
                answer(tokens.seal(identity, next));
                return;
            }
            steps++;
            List<PeerRequest.ScanPage> requests = new ArrayList<>();
            for (KeyHash first = next; requests.size() < slotsAtOnce; ) {
                KeyHash endOfSlot = first.lastOfSlot(node.table().log2Slots());
                KeyHash last = endOfSlot.compareTo(scan.last()) < 0 ? endOfSlot : scan.last();
                requests.add(new PeerRequest.ScanPage(
                        first,
                        last,
                        local.ownership().rowEpoch(first),
                        bucketId,
                        scan.prefix(),
                        scan.detail() == ClientScan.Detail.KEY,
                        keysOfAStep()));
                if (last.equals(scan.last())) {
                    break;
                }
                first = last.next();
            }
            SlotResults results = new SlotResults(requests);
            ScanRequests owners = new ScanRequests(local, own, byOwner, 0, deadlineNanos, requestsSent);
            PageMerge.KeyReader reader = this::readRegister;
            for (int index = 0; index < requests.size(); index++) {
                int position = index;
                new SlotScan(
                                local,
                                reader,
                                new RegisterScan(local),
                                choice,
                                owners,
                                requests.get(index),
                                quorums,
                                result -> results.ended(position, result))
                        .ask();
            }
            owners.sendWave();
        }

        /** Gathers the results of the slots of one step, in their order. */
        private final class SlotResults {
            private final List<PeerRequest.ScanPage> requests;
            private final List<Result<SlotPage>> results;
            private int ended;
            private long heldBytes;

            SlotResults(List<PeerRequest.ScanPage> requests) {
                this.requests = requests;
                this.results = new ArrayList<>(Collections.nCopies(requests.size(), Result.of(SlotPage.NOT_REACHED)));
            }

            void ended(int position, Result<SlotPage> result) {
                results.set(position, result);
                long bytes = bytesOf(result);
                capacity.hold(bytes);
                heldBytes += bytes;
                if (++ended == requests.size()) {
                    capacity.hold(-heldBytes);
                    take(requests, results);
                }
            }
        }

        private void readRegister(Key key, Consumer<Result<GetAnswer>> then) {
            registers.getForScan(key, own, node.timeUntil(deadlineNanos), then);
        }

        /** This scan is one of the operations. */
        private int keysOfAStep() {
            return Math.min(
                    page.room(),
                    capacity.operations() > 1 || throttle.hasClients() ? KEYS_OF_A_STEP_BESIDE_CLIENTS : page.limit());
        }

        private static long bytesOf(Result<SlotPage> result) {
            return result instanceof Result.Answered<SlotPage> slot
                    ? slot.answer().bytes()
                    : 0;
        }

        /** What follows a slot that is not complete is dropped, and asked for again. */
        private void take(List<PeerRequest.ScanPage> requests, List<Result<SlotPage>> results) {
            int before = page.keys().size();
            long bytesBefore = page.bytes();
            int complete = 0;
            for (int i = 0; i < results.size() && complete == i && !finished; i++) {
                if (results.get(i) instanceof Result.Failed<SlotPage> failed) {
                    failed(failed.failure());
                    return;
                }
                SlotPage slot = ((Result.Answered<SlotPage>) results.get(i)).answer();
                KeyHash coveredTo = slot.coveredTo();
                if (coveredTo == null) {
                    notReached.add(results.size() - i);
                } else {
                    take(slot, coveredTo);
                    complete += coveredTo.equals(requests.get(i).last()) ? 1 : 0;
                }
            }
            if (finished) {
                return;
            }
            if (page.room() == 0 || node.timeUntil(endNanos).isZero()) {
                answer(tokens.seal(identity, next));
                return;
            }
            int found = page.keys().size() - before;
            long shownBytes = page.bytes() - bytesBefore;
            if (complete == results.size()) {
                // The rest of a slot says nothing about the size of the next ones.
                slotsAtOnce = withinASlot && complete == 1 ? 1 : slotsAfter(results, found, shownBytes);
            } else {
                // An owner's slots share the limits of its answer, so as many as were complete will probably fit again.
                slotsAtOnce = byOwner && complete > 1
                        ? Math.min(complete, slotsAfter(results.subList(0, complete), found, shownBytes))
                        : 1;
            }
            withinASlot = complete < results.size();
            throttle.afterUnshared(BackgroundActivity.SCAN, page.keys().size(), beganNanos, this::askSlots);
        }

        /** As many slots as the next step probably needs, after these have given so many keys and bytes. */
        private int slotsAfter(List<Result<SlotPage>> slots, int found, long shownBytes) {
            // Compressed values take more room in the page than in the answers.
            long foundBytes = Math.max(
                    shownBytes, slots.stream().mapToLong(PageAttempt::bytesOf).sum());
            long forKeys = found == 0 ? Long.MAX_VALUE : (long) keysOfAStep() * slots.size() / found;
            long forBytes = (PageEntries.MAX_BYTES - page.bytes()) * slots.size() / Math.max(1, foundBytes);
            int needed = (int) Math.max(1, Math.min(Math.min(forKeys, forBytes), widestAfter(slots.size())));
            if (byOwner) {
                // Ended records show no key and have no bytes, but a step holds and merges them all.
                int received = slots.stream()
                        .mapToInt(slot -> slot.match(SlotPage::received, failure -> 0))
                        .sum();
                int forRecords =
                        Math.max(LARGE_SLOTS_AT_ONCE, RECORDS_OF_SMALL_SLOTS * slots.size() / Math.max(1, received));
                return Math.min(Math.min(needed, forRecords), PeerRequest.ScanSlots.MAX_RANGES);
            }
            return needed <= LARGE_SLOTS_AT_ONCE
                    ? needed
                    : Math.min(needed, Math.max(LARGE_SLOTS_AT_ONCE, slotsWith(RECORDS_OF_SMALL_SLOTS)));
        }

        /**
         * Where the first step could already ask every member, more slots bring no more answers, and each has a limited size. A wrong guess still makes
         * owners read in vain, so a page risks it once, and not with a prefix, which hides the records that they pass.
         */
        private int widestAfter(int slots) {
            boolean isFirstSample =
                    steps == 1 && slots == LARGE_SLOTS_AT_ONCE && scan.prefix().isEmpty();
            return byOwner && isFirstSample && node.table().members().size() <= LARGE_SLOTS_AT_ONCE
                    ? PeerRequest.ScanSlots.MAX_RANGES
                    : Math.max(fittingSlots, MAX_WIDENING * slots);
        }

        private void take(SlotPage slot, KeyHash coveredTo) {
            try {
                for (PageMerge.Merged<KeyHash> each : slot.records()) {
                    if (!page.add(each.place(), each.record(), false)) {
                        answer(tokens.seal(identity, each.place()));
                        return;
                    }
                }
            } catch (ClientGate.RefusedException unreadable) {
                finish(Result.failed(unreadable.failure()));
                return;
            }
            if (coveredTo.equals(scan.last())) {
                answer(Bytes.EMPTY);
            } else {
                next = coveredTo.next();
            }
        }

        private void failed(Failure failure) {
            if (!next.equals(start)) {
                answer(tokens.seal(identity, next));
            } else if (!PageRetries.allow(failure, node.clock().nanos() - beganNanos, node.timeUntil(deadlineNanos))) {
                finish(Result.failed(failure));
            } else {
                slotsAtOnce = 1;
                node.timers().after(PageRetries.PAUSE, this::askSlots);
            }
        }

        private void answer(Bytes token) {
            finish(Result.of(new ScanAnswer(page.keys(), token)));
        }

        private void finish(Result<ScanAnswer> result) {
            finished = true;
            done.accept(result);
        }
    }
}
