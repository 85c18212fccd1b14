package dev.quorate.core.link;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.Compared.LeafHash;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One pass of a comparison: finds the records of some spans of leaves that the other cluster lacks or holds in another version, and marks them. Leaves
 * are compared twice, so that writes on their way do not count; then the keys under those that differed both times. Confined to the event loop.
 */
final class ComparisonRun {
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);
    private static final int SPANS_AT_A_TIME = 8;
    /** Of each span. All spans together read at most 100,000 keys a second. */
    static final RateRange KEYS_PER_SECOND = new RateRange(1_600, 12_500);

    private static final int MAX_WAITING_MARKS = 10_000;

    /** Leaves of one slot that one message can carry. Leaves are the same in all clusters, whatever their slots. */
    record LeafSpan(int first, int endExclusive) {
        static final int MAX_LEAVES = 4096;
    }

    /** Receives the results as they come. */
    interface RunListener {
        /** All differences of the span are marked. Not called for a span that failed. */
        void compared(LeafSpan span);

        void listed(int keys, int differing);

        void failed(String why);

        void ended();
    }

    private final LinkContext context;
    private final LocalReplica local;
    private final NodeContext node;
    private final RemoteCluster remote;
    private final Outbox outbox;
    private final MemberBacklogs members;
    private final RunListener listener;

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final List<Runnable> afterSettling = new ArrayList<>();
    private int underWay;

    ComparisonRun(
            LinkContext context, RemoteCluster remote, Outbox outbox, MemberBacklogs members, RunListener listener) {
        this.members = members;
        this.context = context;
        this.local = context.local();
        this.node = context.node();
        this.remote = remote;
        this.outbox = outbox;
        this.listener = listener;
    }

    void begin(Collection<LeafSpan> spans) {
        spans.forEach(span -> waiting.add(new SpanComparison(span)::compareFirst));
        members.await(this::advance);
    }

    private void advance() {
        while (underWay < SPANS_AT_A_TIME && !waiting.isEmpty()) {
            underWay++;
            node.loop().execute(waiting.remove());
        }
        if (underWay == 0 && afterSettling.isEmpty()) {
            listener.ended();
        } else if (underWay == 0) {
            waiting.addAll(afterSettling);
            afterSettling.clear();
            node.timers().after(context.config().settle(), () -> members.await(this::advance));
        }
    }

    private void makeRoom() {
        Check.state(underWay > 0, "more spans ended than began");
        underWay--;
        advance();
    }

    private void refused(@Nullable PeerReply reply) {
        boolean busy = reply == null || reply.refusal() == PeerReply.Refusal.OVERLOADED;
        listener.failed(remote.link().name() + (busy ? " is busy" : " has replicas that are down or recovering"));
        makeRoom();
    }

    private final class SpanComparison {
        private final LeafSpan span;
        /** The leaves that differed each time, counted from the first of the span. */
        private final BitSet suspects = new BitSet();

        private final Deque<HashRange> ranges = new ArrayDeque<>();
        private boolean whole;

        SpanComparison(LeafSpan span) {
            this.span = span;
        }

        void compareFirst() {
            // A node that recovers the slot compares what it has, and once more later.
            whole = !local.recovering().contains(local.ownership().slot(KeyHash.firstOf(span.first, LeafSums.DEPTH)));
            suspects.set(0, span.endExclusive - span.first);
            compareLeaves(() -> {
                afterSettling.add(() -> compareLeaves(this::listKeys));
                makeRoom();
            });
        }

        private boolean isSuspect(int leaf) {
            return leaf >= span.first && suspects.get(leaf - span.first);
        }

        private void compareLeaves(Runnable ifAnyDiffers) {
            List<LeafHash> own = local.leaves(span.first, span.endExclusive);
            own.removeIf(leaf -> !isSuspect(leaf.leaf()));
            if (own.isEmpty()) {
                complete();
                return;
            }
            remote.call(new PeerRequest.CompareLeaves(span.first, span.endExclusive, own), reply -> {
                if (!(reply instanceof PeerReply.LeavesCompared compared)) {
                    refused(reply);
                    return;
                }
                List<Integer> differing = compared.differing().stream()
                        .map(LeafHash::leaf)
                        .filter(this::isSuspect)
                        .toList();
                suspects.clear();
                differing.forEach(leaf -> suspects.set(leaf - span.first));
                if (differing.isEmpty()) {
                    complete();
                } else {
                    ifAnyDiffers.run();
                }
            });
        }

        private void listKeys() {
            ranges.addAll(HashRange.ofLeaves(
                    suspects.stream().mapToObj(leaf -> span.first + leaf).toList(), local.tree()));
            nextPage();
        }

        private void nextPage() {
            if (ranges.isEmpty()) {
                complete();
            } else if (!remote.isOpen()) {
                makeRoom();
            } else if (outbox.differing() >= MAX_WAITING_MARKS) {
                node.timers().after(context.config().tick(), this::nextPage);
            } else {
                HashRange range = ranges.remove();
                Watched.whenComplete(
                        node.storage().scan(Table.DATA, range.keys(), PAGE), node.loop(), (page, failure) -> {
                            if (page == null) {
                                makeRoom();
                            } else {
                                compareKeys(range, page);
                            }
                        });
            }
        }

        private void compareKeys(HashRange range, Storage.Page page) {
            Bytes resumeAfter = page.resumeAfter();
            KeyHash last = resumeAfter == null ? range.last() : KeyHash.fromBytes(resumeAfter);
            if (!last.equals(range.last())) {
                ranges.addFirst(range.after(last));
            }
            List<KeyDigest> held = new ArrayList<>();
            SortedMap<KeyHash, Integer> sizes = new TreeMap<>();
            for (Storage.Entry entry : page.entries()) {
                KeyHash hash = KeyHash.fromBytes(entry.key());
                StoredRecord record =
                        isSuspect(MerkleTree.leafOf(hash)) ? local.records().decode(entry) : null;
                if (record != null && !remote.skips(record.key())) {
                    held.add(new KeyDigest(hash, local.tree().digest(hash, record.object())));
                    sizes.put(hash, record.size());
                }
            }
            int read = page.entries().size();
            if (held.isEmpty()) {
                mark(sizes, read, Strain.NONE);
                return;
            }
            remote.call(new PeerRequest.SyncRange(range.first(), last, held, true), reply -> {
                if (reply instanceof PeerReply.RangeSynced synced) {
                    sizes.keySet().retainAll(new TreeSet<>(synced.wanted()));
                    mark(sizes, read, synced.strain());
                } else {
                    refused(reply);
                }
            });
        }

        private void mark(SortedMap<KeyHash, Integer> sizes, int read, Strain ofPeer) {
            if (!sizes.isEmpty()) {
                // Also on a disk that is nearly full: these marks are few, and go again.
                if (node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) != null) {
                    listener.failed("the storage of " + node.self() + " takes no marks");
                    makeRoom();
                    return;
                }
                WriteBatch batch = new WriteBatch();
                sizes.forEach((hash, bytes) -> outbox.differs(batch, hash, bytes));
                node.commitWithoutWaiting(batch);
            }
            listener.listed(read, sizes.size());
            context.throttle()
                    .afterUnshared(
                            BackgroundActivity.LINK_COMPARISON,
                            read,
                            node.clock().nanos(),
                            ofPeer,
                            this::nextPage);
        }

        private void complete() {
            if (whole) {
                listener.compared(span);
            } else {
                listener.failed(node.self() + " is recovering");
            }
            makeRoom();
        }
    }
}
