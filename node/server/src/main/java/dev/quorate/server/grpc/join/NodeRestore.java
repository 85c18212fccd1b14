package dev.quorate.server.grpc.join;

import dev.quorate.core.ring.Security;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.peer.v1.RestoreRequest;
import dev.quorate.proto.peer.v1.RestoreResponse;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.config.Tuning;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.grpc.snapshot.PlannedPart;
import dev.quorate.server.storage.snapshot.PartRestore;
import dev.quorate.server.store.NodeStore;
import dev.quorate.server.store.RestoreHold;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import dev.quorate.server.store.StoreSettings;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.IdentityException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A waiting node's side of a restore from the store: it checks drafts, adopts the agreed plan, fetches its part, and waits until the others have theirs. The
 * thread that starts the node calls {@link #follow}, and any thread the other methods.
 */
final class NodeRestore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRestore.class);
    private static final long BETWEEN_ROUNDS_MILLIS = 500;
    private static final long LONGEST_PAUSE_MILLIS = 30_000;

    /** Each attempt reads the damaged file again, and only an operator can mend it. */
    private static final long PAUSE_AFTER_DAMAGE_MILLIS = 600_000;

    private final NodeSettings settings;
    private final Path directory;
    private final String disk;
    private final boolean hasData;
    private final SeedCalls calls;
    private final NodeStore store;
    private final Semaphore wakeUp = new Semaphore(0);
    private final Set<String> givenUp = ConcurrentHashMap.newKeySet();
    private volatile Optional<PlannedPart> planned;
    private volatile StoreSession fetching;
    private volatile Optional<FailedFetch> lastFailure = Optional.empty();

    /** @param gone whether the whole snapshot was deleted */
    private record FailedFetch(StoreSession session, StoreException cause, boolean gone) {
        /** A lost file fails each attempt at about the same place, however well that one begins. */
        boolean isOvercomeBy(StoreSession latest) {
            return !latest.equals(session)
                    && (cause.isLoss() ? latest.doneBytes() > session.doneBytes() : latest.isTransferring());
        }

        String words() {
            if (gone) {
                return "the store no longer has the snapshot. Next: restore another one";
            }
            return cause.isLoss()
                    ? cause.finding() + ". Next: put a sound copy there, and restart the node"
                    : cause.finding() + ". Next: " + cause.nextStep();
        }
    }

    /** @param hasData whether the storage has records, although the files that name its node are lost */
    NodeRestore(NodeSettings settings, String disk, boolean hasData, SeedCalls calls) throws IdentityException {
        this.settings = settings;
        this.directory = settings.storage().directory();
        this.disk = disk;
        this.hasData = hasData;
        this.calls = calls;
        this.store = new NodeStore(settings.snapshots(), StoreSettings::restoreBytesPerSecond);
        this.planned = PlannedPart.storedIn(directory);
        this.fetching = store.session();
    }

    StoreSession session() {
        return store.session();
    }

    boolean hasTls() {
        return settings.tls().isPresent();
    }

    Optional<RestorePlan> plan() {
        return planned.map(PlannedPart::plan);
    }

    /** Fails if this node could not follow the plan. Blocks, and writes nothing. */
    void check(RestorePlan draft) throws IOException {
        PlannedPart part = PlannedPart.of(directory, draft, disk)
                .orElseThrow(() -> StoreException.refused("it has a new data directory", "run the command again"));
        requireNoData();
        ClusterSettings cluster = part.cluster();
        if (cluster.ring().security() != Security.PLAINTEXT_ALLOWED && !hasTls()) {
            throw StoreException.refused(
                    "the cluster of the snapshot requires TLS, and this node has none", "set tls.ca");
        }
        boolean ownReplication = settings.origin().match(founding -> true, NodeSettings.Joining::ownReplication);
        Optional<String> shortage = Tuning.roomProblem(settings.storage(), cluster.replication());
        if (shortage.isPresent() && !ownReplication) {
            throw StoreException.refused(shortage.get(), "correct its configuration");
        }
        part.requireFetchable(store.session());
    }

    private void requireNoData() throws StoreException {
        if (hasData) {
            throw StoreException.refused(
                    directory + " has the records of a former node", "start the node with an empty storage.dir");
        }
    }

    /** Stores an agreed plan that names this node's disk. The first one counts. */
    synchronized void adopt(RestorePlan plan) throws IOException {
        Optional<PlannedPart> own = PlannedPart.of(directory, plan, disk);
        if (planned.isEmpty() && own.isPresent()) {
            own.get().store();
            planned = own;
        }
    }

    RestoreResponse state() {
        StoreSession session = fetching;
        return planned.map(part -> {
                    boolean fetched = part.isFetched();
                    Optional<FailedFetch> failed = lastFailure.filter(failure -> !failure.isOvercomeBy(session));
                    String obstacle = failed.map(FailedFetch::words)
                            .or(() -> session.stall().map(StoreException::getMessage))
                            .orElse("");
                    return RestoreResponse.newBuilder()
                            .setClusterId(part.plan().getClusterId())
                            .setFetched(fetched)
                            .setHasPart(part.hasPart())
                            .setDoneBytes(session.doneBytes())
                            .setTotalBytes(session.totalBytes())
                            .setProblem(fetched ? "" : obstacle)
                            .setSnapshotGone(
                                    !fetched && failed.filter(FailedFetch::gone).isPresent())
                            .build();
                })
                .orElse(RestoreResponse.getDefaultInstance());
    }

    /** The operator has given up the parts of these members, and the caller has seen that the fetched ones suffice. */
    void goOnWithout(String clusterId, List<String> members) {
        planned.filter(part -> part.plan().getClusterId().equals(clusterId)).ifPresent(part -> {
            if (givenUp.addAll(part.plan().getMembersList().stream()
                    .map(SnapshotMember::getNode)
                    .filter(members::contains)
                    .toList())) {
                if (givenUp.contains(part.node())) {
                    fetching.cancel(StoreException.refused("its part is given up", "wait for the node to start"));
                }
                wakeUp.release();
            }
        });
    }

    /** Returns when the storage may be filled. Call once there is a plan. */
    void follow() throws IOException, InterruptedException {
        PlannedPart part = planned.orElseThrow();
        requireNoData();
        LOG.info(
                "this node becomes {} of cluster {}, and fetches snapshot {}",
                part.node(),
                part.plan().getClusterId(),
                part.plan().getSnapshotName());
        if (!part.isFetched()) {
            fetchUnderHold(part);
        }
        awaitOthers(part);
        if (part.plan().getMembersCount() > 1) {
            // Those that wait for this node should hear that it is done, before it closes its ports to start.
            Thread.sleep(2 * BETWEEN_ROUNDS_MILLIS);
        }
        PartRestore.claim(directory);
    }

    /** One file may take hours, so a thread of its own renews the hold. */
    private void fetchUnderHold(PlannedPart part) throws IOException, InterruptedException {
        ScheduledExecutorService renewals =
                Executors.newSingleThreadScheduledExecutor(task -> Daemons.thread("quorate-restore-hold", task));
        try (RestoreHold hold = part.hold(store.session())) {
            hold.renew(Instant.now());
            long seconds = RestoreHold.RENEWAL.toSeconds();
            var unused = renewals.scheduleWithFixedDelay(
                    () -> hold.renew(Instant.now()), seconds, seconds, TimeUnit.SECONDS);
            fetch(part);
        } finally {
            renewals.shutdownNow();
        }
    }

    private void fetch(PlannedPart part) throws IOException, InterruptedException {
        for (long pauseMillis = BETWEEN_ROUNDS_MILLIS;
                !part.isFetched();
                pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS)) {
            fetching = store.session();
            if (givenUp.contains(part.node())) {
                LOG.warn("an operator has given up this node's part, so it starts empty");
                planned = Optional.of(part.givenUp());
                return;
            }
            tryToFetch(part, pauseMillis);
        }
    }

    private void tryToFetch(PlannedPart part, long pauseMillis) throws InterruptedException {
        try {
            part.fetch(fetching);
        } catch (IOException thrown) {
            StoreException failure = StoreException.of(thrown);
            boolean gone = failure.fault() == StoreException.StoreFault.MISSING && part.isGoneFrom(store.session());
            boolean damaged = failure.fault() == StoreException.StoreFault.DAMAGED;
            lastFailure = Optional.of(new FailedFetch(fetching, failure, gone));
            LOG.warn(
                    "this node cannot fetch its part: {}",
                    lastFailure.orElseThrow().words());
            // The others serve only if the operator has given up this part, which a node that was down has missed.
            if (part.plan().getMembersList().stream()
                    .anyMatch(member -> stateOf(member, part.plan()).getMember())) {
                givenUp.add(part.node());
            } else {
                pause(damaged ? PAUSE_AFTER_DAMAGE_MILLIS : pauseMillis);
            }
        }
    }

    /** A member would admit a planned node that has not heard of the plan, which would then start empty (rules.md B14). */
    private void awaitOthers(PlannedPart part) throws InterruptedException {
        List<SnapshotMember> others = part.plan().getMembersList().stream()
                .filter(member -> !member.getNode().equals(part.node()))
                .toList();
        for (SnapshotMember other : others) {
            for (int round = 0;
                    !givenUp.contains(other.getNode())
                            && !stateOf(other, part.plan()).getFetched();
                    round++) {
                // This node may have missed that the operator has given up the other one.
                if (stateOf(others.get(round % others.size()), part.plan()).getMember()) {
                    return;
                }
                if (round == 0) {
                    LOG.info("this node has its part, and waits for {} at {}", other.getNode(), other.getPeerAddress());
                }
                pause(BETWEEN_ROUNDS_MILLIS);
            }
        }
    }

    private RestoreResponse stateOf(SnapshotMember member, RestorePlan plan) {
        RestoreResponse state = calls.restore(member.getPeerAddress(), RestoreRequest.getDefaultInstance());
        return state.getClusterId().equals(plan.getClusterId()) ? state : RestoreResponse.getDefaultInstance();
    }

    private void pause(long millis) throws InterruptedException {
        var unused = wakeUp.tryAcquire(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        store.close();
    }
}
