package dev.quorate.simulation;

import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs one plan: start, faults, service without lost machines, healing, end of all background work, a write through
 * every node, a last read of every key from all replicas, comparison of the replicas, a check that nothing more
 * happens, and the check of the history.
 */
public final class Simulation {
    private static final long SECOND = 1_000_000_000L;

    /** Time after healing in which connections open, timeouts pass, and operations under way end. */
    private static final long REST = 4 * SECOND;

    /** Attempts after which a healed cluster must have answered. */
    private static final int LAST_ATTEMPTS = 20;

    private static final long LAST_TIMEOUT = SECOND;

    /**
     * With a quorum and no faults, a write is acknowledged within its deadline; the first attempt may meet a connection that
     * is just opening.
     */
    private static final int ATTEMPTS_WITHOUT_THE_LOST = 2;

    /**
     * Number of keys whose service without lost machines, and whose single replicas, are checked: so every plan takes
     * the same time.
     */
    private static final int SAMPLED_KEYS = 8;

    /** Time after healing in which all hints must be delivered. */
    private static final long HAND_OVER = 60 * SECOND;

    /** Time in which an operator solves what the cluster cannot solve by itself. */
    private static final long OPERATOR = 60 * SECOND;

    /** No run has so many bytes of hints for one owner. */
    private static final int ROOM_FOR_ALL_HINTS = 1 << 20;

    /** Time in which repairs under way end or time out. */
    private static final long REPAIRS = 3 * SECOND;

    /** Nothing may happen for this long once no work is left. */
    private static final long SILENCE = 10 * SECOND;

    private static final int RACES = 8;
    private static final int EXPIRING_CLIENTS = 40;

    private final Plan plan;
    private final SimWorld world;
    private final SimMetrics metrics = new SimMetrics();
    private final Situations situations = new Situations();
    private final History history;
    private final SimCluster cluster;
    private final List<SimClient> clients = new ArrayList<>();
    private final SimClient lastClient;
    private final LifecycleWorkload workload;
    private final List<Violation> violations = new ArrayList<>();
    private int lastReadsDone;
    private int lastWritesDone;
    private int probesOutstanding;
    private int plainProbes;
    private long repairsBeforeHealing;

    private Simulation(Plan plan, Subject subject) {
        this.plan = plan;
        Setup setup = plan.setup();
        this.world = new SimWorld(setup.seed());
        this.history = new History(History.Evidence.WHITE_BOX, setup.n());
        if (setup.repair() == Bucket.Repair.BLOCKING) {
            history.promiseMonotonicReads();
        }
        this.cluster = new SimCluster(world, plan, subject, history, metrics, situations);
        Map<Integer, List<SimClient.Token>> tokens = new TreeMap<>();
        for (int number = 0; number <= setup.clients(); number++) {
            clients.add(new SimClient(number, world, setup, cluster, history, situations, tokens));
        }
        this.lastClient = clients.remove(setup.clients());
        this.workload = new LifecycleWorkload(
                new ApiCalls(world, metrics),
                List.of(cluster),
                cluster.witness().findings());
    }

    /** Runs the plan of a seed with production's rules. */
    public static RunReport run(long seed) {
        return run(PlanGenerator.plan(seed), new Subject());
    }

    public static RunReport run(Plan plan, Subject subject) {
        return new Simulation(plan, subject).run();
    }

    private RunReport run() {
        try {
            chaos();
            serveWithoutTheLost();
            rest();
            comeToRest();
            handOver();
            shrink();
            becomeEqualUnread();
            workload.checkAll();
            writeEverywhere();
            handOver();
            readAll();
            becomeEqual();
            exchangeRootsOnly();
            overwriteThroughOneOwner();
        } catch (RuntimeException | AssertionError defect) {
            violations.add(new Violation(
                    Violation.DEFECT, "", "at " + world.now() / 1_000 + "us: " + defect + stackOf(defect)));
        }
        cluster.finish();
        violations.addAll(cluster.violations());
        violations.addAll(cluster.witness().violations());
        violations.addAll(HistoryChecker.check(history));
        countSituations();
        Map<Fault.Kind, Integer> faults = new EnumMap<>(Fault.Kind.class);
        plan.faults().forEach(fault -> faults.merge(fault.kind(), 1, Integer::sum));
        return new RunReport(
                plan,
                violations,
                world.trace(),
                world.events(),
                cluster.network().messages(),
                world.now(),
                clients.stream().mapToLong(SimClient::apiOperations).sum() + lastClient.apiOperations(),
                faults,
                cluster.crashesThatLostData(),
                situations,
                metrics.totals());
    }

    private void chaos() {
        cluster.startAll();
        plan.operations().forEach(operation -> clients.get(operation.client()).schedule(operation));
        plan.faults().forEach(cluster::schedule);
        plan.changes().forEach(cluster::schedule);
        long chaosNanos = plan.setup().chaosNanos();
        workload.scatterRaces(plan.deployment().collects() ? RACES : 0, chaosNanos);
        workload.scatterExpiries(plan.deployment().expires() ? EXPIRING_CLIENTS : 0, chaosNanos);
        world.runUntil(chaosNanos);
    }

    /** I17: with a minority lost for good, clients that reach W replicas are served within their deadline. */
    private void serveWithoutTheLost() {
        Setup setup = plan.setup();
        List<Integer> lost = new ArrayList<>();
        List<Integer> remaining = new ArrayList<>();
        for (int machine = 1; machine <= setup.nodes(); machine++) {
            (setup.isLost(machine) ? lost : remaining).add(machine);
        }
        if (lost.isEmpty()) {
            return;
        }
        cluster.healAllBut(lost, setup.lostByCrash());
        world.runUntil(Math.max(world.now(), cluster.network().lastArrivalNanos()) + REST);
        if (cluster.network().needAnOperator(remaining)) {
            // All remaining machines have new addresses. Once the cluster can continue by itself, it has no more time
            // than otherwise.
            long giveUp = world.now() + OPERATOR;
            while (cluster.network().needAnOperator(remaining) && world.now() < giveUp) {
                world.runUntil(world.now() + SECOND / 2);
            }
            world.runUntil(world.now() + REST);
        }
        // The operator may have helped just before the first rest ended.
        world.runUntil(Math.max(world.now(), cluster.network().lastHelpNanos() + REST));
        for (int key = 0; key < Math.min(SAMPLED_KEYS, setup.keys()); key++) {
            int copies = 0;
            // A wiped node answers no reads until it has completed exchanges with all other owners, lost ones included.
            int readable = 0;
            for (NodeId owner : cluster.owners(SimClient.key(key))) {
                boolean left = !setup.isLost(owner.number());
                copies += left ? 1 : 0;
                readable += left && cluster.answersReads(owner, SimClient.key(key)) ? 1 : 0;
            }
            // A fallback without room for another hint has to refuse.
            boolean fallbacksCount = setup.writeMode() == Mode.SLOPPY && setup.hintBytes() >= ROOM_FOR_ALL_HINTS;
            if ((fallbacksCount ? remaining.size() : copies) >= setup.w() && readable > 0) {
                probesOutstanding++;
                writeWithoutTheLost(key, remaining.get(key % remaining.size()), readable, 1);
            }
        }
        runUntilProbed();
    }

    private void runUntilProbed() {
        long giveUp = world.now() + (LAST_ATTEMPTS + 1) * 3 * SECOND;
        while (probesOutstanding > 0 && world.now() < giveUp && world.step()) {
            // Runs single events until all have been answered.
        }
    }

    private void writeWithoutTheLost(int key, int node, int copies, int attempt) {
        Setup setup = plan.setup();
        ClientOp operation = lastOperation(2_000_000 + key * LAST_ATTEMPTS + attempt, key, node, copies, setup.w());
        SimClient.Ending ending = acknowledged -> {
            if (acknowledged) {
                probesOutstanding--;
                situations.happened(Situation.SERVED_WITHOUT_THE_LOST);
                if (2 * copies > setup.n() && judgesPlainWrites()) {
                    overwrite(key, node);
                }
            } else if (attempt < ATTEMPTS_WITHOUT_THE_LOST) {
                world.after(
                        SECOND / 4,
                        SimWorld.WORLD_LANE,
                        SimWorld.EventKind.CLIENT,
                        () -> writeWithoutTheLost(key, node, copies, attempt + 1));
            } else {
                probesOutstanding--;
                violations.add(new Violation(
                        Violation.AVAILABILITY,
                        "k" + key,
                        "n" + node + " reaches " + copies + " replicas, but accepts no write with w=" + setup.w() + ": "
                                + lastClient.lastFailure() + ";" + cluster.unreachable()));
            }
        };
        if (copies == 0) {
            lastClient.plainWrite(operation, false, false, ending);
        } else {
            lastClient.readAndWrite(operation, false, ending);
        }
    }

    private boolean judgesPlainWrites() {
        return plan.setup().blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN
                && plan.deployment().level() >= Feature.CONDITIONS.level();
    }

    /** I23: while a majority of the owners is healthy, a plain write reports that it overwrote. */
    private void overwrite(int key, int node) {
        int majority = plan.setup().n() / 2 + 1;
        probesOutstanding++;
        lastClient.plainWrite(
                lastOperation(3_000_000 + plainProbes++, key, node, majority, majority), false, true, acknowledged -> {
                    probesOutstanding--;
                    if (!acknowledged || !lastClient.lastOverwrote()) {
                        violations.add(new Violation(
                                acknowledged ? "I23" : Violation.AVAILABILITY,
                                "k" + key,
                                "a plain write through n" + node
                                        + " did not overwrite, although a majority is healthy"));
                    }
                });
    }

    /** I23: without faults, plain writes that follow each other at one coordinator never read. They use a key of their own, and so hide no loss. */
    private void overwriteThroughOneOwner() {
        if (!judgesPlainWrites()) {
            return;
        }
        int key = plan.setup().keys();
        long before = metrics.total("plain_writes_read_total");
        for (int i = 0; i < 3; i++) {
            overwrite(key, cluster.owners(SimClient.key(key)).get(0).number());
            runUntilProbed();
        }
        if (metrics.total("plain_writes_read_total") != before) {
            violations.add(
                    new Violation("I23", "k" + key, "plain writes through one owner of a healthy cluster had to read"));
        }
    }

    private ClientOp lastOperation(int number, int key, int node, int r, int w) {
        return new ClientOp(
                number,
                world.now(),
                plan.setup().clients(),
                key,
                ClientOp.Action.READ_MODIFY_WRITE,
                node,
                node,
                r,
                w,
                1,
                ClientOp.Retry.NEVER,
                false,
                LAST_TIMEOUT,
                0);
    }

    private void rest() {
        repairsBeforeHealing = metrics.total("read_repairs_total");
        cluster.heal();
        world.runUntil(Math.max(world.now(), cluster.network().lastArrivalNanos()) + REST);
    }

    /**
     * I13: all changes complete: no moves are left, all nodes use the same ring, and no node has data of slots that it
     * does not own.
     */
    private void comeToRest() {
        long giveUp = world.now() + HAND_OVER * 5;
        cluster.retireTheGone();
        String unrest = cluster.unrest();
        while (unrest != null && world.now() < giveUp) {
            world.runUntil(world.now() + SECOND / 2);
            cluster.retireTheGone();
            unrest = cluster.unrest();
        }
        if (unrest != null) {
            violations.add(new Violation("I13", "", unrest));
        }
        if (cluster.ring().changes() > 0) {
            situations.add(Situation.RING_VERSIONS, cluster.ring().changes());
        }
    }

    /** I7: hints are delivered within a limited time, without requests of clients. */
    private void handOver() {
        long giveUp = world.now() + HAND_OVER;
        while (cluster.hintsLeft() && world.now() < giveUp) {
            world.runUntil(world.now() + SECOND / 2);
        }
        if (cluster.hintsLeft()) {
            violations.add(
                    new Violation("I7", "", "hints are left " + HAND_OVER / SECOND + " s after everything was healed"));
        }
    }

    /** I19: all that has ended is collected. If the upgrade has failed so far, the operator repeats it. */
    private void shrink() {
        if (!plan.deployment().collects()) {
            return;
        }
        long giveUp = world.now() + HAND_OVER;
        Optional<String> left = workload.leftover();
        while (left.isPresent() && world.now() < giveUp) {
            if (!cluster.ring().latest().allows(Feature.COLLECTING)) {
                cluster.upgrade();
            }
            world.runUntil(world.now() + SECOND / 2);
            left = workload.leftover();
        }
        left.ifPresent(text -> violations.add(new Violation("I19", "", text)));
    }

    /** I17: once healed, every node serves a read, and a write with its context. */
    private void writeEverywhere() {
        List<Integer> active = cluster.ring().activeMachines();
        active.forEach(node -> writeUntilAcknowledged(node, 1));
        long giveUp = world.now() + (LAST_ATTEMPTS + 1) * 3 * SECOND;
        while (lastWritesDone < active.size() && world.now() < giveUp && world.step()) {
            // Runs single events until all nodes have done it.
        }
    }

    private void writeUntilAcknowledged(int node, int attempt) {
        Setup setup = plan.setup();
        ClientOp operation = lastOperation(
                1_000_000 + node * LAST_ATTEMPTS + attempt, node % setup.keys(), node, setup.n(), setup.n());
        lastClient.readAndWrite(operation, false, acknowledged -> {
            if (acknowledged) {
                lastWritesDone++;
            } else if (attempt < LAST_ATTEMPTS) {
                world.after(
                        SECOND / 4,
                        SimWorld.WORLD_LANE,
                        SimWorld.EventKind.CLIENT,
                        () -> writeUntilAcknowledged(node, attempt + 1));
            } else {
                lastWritesDone++;
                violations.add(new Violation(
                        Violation.AVAILABILITY,
                        "k" + node % setup.keys(),
                        "the healed n" + node + " accepts no write after a read: " + lastClient.lastFailure() + ";"
                                + cluster.unreachable()));
            }
        });
    }

    private void readAll() {
        for (int key = 0; key < plan.setup().keys(); key++) {
            readUntilAnswered(key, 1);
        }
        long giveUp = world.now() + (LAST_ATTEMPTS + 1) * 2 * SECOND;
        while (lastReadsDone < plan.setup().keys() && world.now() < giveUp && world.step()) {
            // Runs single events until all keys are read.
        }
    }

    private void readUntilAnswered(int key, int attempt) {
        List<Integer> active = cluster.ring().activeMachines();
        int node = active.get((key + attempt) % active.size());
        lastClient.get(key, node, plan.setup().n(), LAST_TIMEOUT, SimClient.Occasion.LAST, token -> {
            if (token != null) {
                lastReadsDone++;
            } else if (attempt < LAST_ATTEMPTS) {
                world.after(
                        SECOND / 4,
                        SimWorld.WORLD_LANE,
                        SimWorld.EventKind.CLIENT,
                        () -> readUntilAnswered(key, attempt + 1));
            } else {
                lastReadsDone++;
                violations.add(new Violation(
                        Violation.AVAILABILITY,
                        "k" + key,
                        "the healed cluster does not answer a read of all "
                                + plan.setup().n()));
            }
        });
    }

    /**
     * I7: reading every key from all its replicas has made them equal. I12: each of them alone shows the same values.
     * I16: then no work is left.
     */
    private void becomeEqual() {
        if (lastReadsDone < plan.setup().keys()) {
            return;
        }
        world.runUntil(world.now() + REPAIRS);
        situations.add(Situation.REPAIRED_AFTER_HEALING, metrics.total("read_repairs_total") - repairsBeforeHealing);
        violations.addAll(new Convergence(cluster.contents(), cluster::owners).differences());
        long records = cluster.witness().recordsWritten();
        long repairs = metrics.total("read_repairs_total");
        readFromEachReplica();
        world.runUntil(world.now() + SILENCE);
        records = cluster.witness().recordsWritten() - records;
        repairs = metrics.total("read_repairs_total") - repairs;
        if (records > 0 || repairs > 0) {
            violations.add(new Violation(
                    "I16",
                    "",
                    records + " records written and " + repairs + " repairs sent by equal replicas at rest"));
        }
    }

    private void readFromEachReplica() {
        for (int key = 0; key < Math.min(SAMPLED_KEYS, plan.setup().keys()); key++) {
            for (NodeId owner : cluster.owners(SimClient.key(key))) {
                probesOutstanding++;
                lastClient.get(
                        key, owner.number(), 1, LAST_TIMEOUT, SimClient.Occasion.SETTLED, token -> probesOutstanding--);
            }
        }
        runUntilProbed();
    }

    /** I7: owners that differ become equal without reads of clients. */
    private void becomeEqualUnread() {
        if (!cluster.exchanges()) {
            return;
        }
        long giveUp = world.now() + cluster.convergesWithinNanos();
        String difference = cluster.difference();
        while (difference != null && world.now() < giveUp) {
            world.runUntil(world.now() + SECOND / 10);
            difference = cluster.difference();
        }
        if (difference != null) {
            violations.add(new Violation(
                    "I7",
                    "",
                    difference + ", " + cluster.convergesWithinNanos() / SECOND + " s after the last operation"));
        }
    }

    /** I16: owners that are equal exchange only roots. */
    private void exchangeRootsOnly() {
        if (!cluster.exchanges()) {
            return;
        }
        // Exchanges that began before have to end first.
        world.runUntil(world.now() + SECOND);
        long before = detailsExchanged();
        world.runUntil(world.now() + cluster.roundNanos());
        long after = detailsExchanged();
        if (after != before) {
            violations.add(new Violation(
                    "I16", "", after - before + " records compared or sent between replicas that are equal"));
        }
    }

    private long detailsExchanged() {
        return metrics.total("anti_entropy_keys_compared_total")
                + metrics.total("anti_entropy_keys_pulled_total")
                + metrics.total("anti_entropy_keys_pushed_total")
                + metrics.total("anti_entropy_leaf_comparisons_total");
    }

    private void countSituations() {
        situations.add(Situation.READ_HEDGED, metrics.total("reads_hedged_total"));
        situations.add(Situation.READ_REPAIR_PUSHED, metrics.total("read_repairs_total"));
        situations.add(Situation.UPDATE_QUEUED_BEHIND_READ, metrics.total("updates_queued_total"));
        situations.add(
                Situation.RETRY_JOINED_ITS_FIRST_ATTEMPT,
                metrics.total("retries_attached_total") + metrics.total("retries_answered_total"));
        situations.add(Situation.RETRY_DRIVEN_AGAIN, metrics.total("retries_driven_total"));
        situations.add(Situation.BOOT_RENEWED, metrics.total("boot_renewals_total"));
        situations.add(Situation.REWRITTEN, metrics.total("plain_writes_rewritten_total"));
        situations.add(Situation.NOT_REWRITTEN, metrics.total("plain_writes_unconfirmed_total"));
        situations.add(Situation.FORWARDED, metrics.total("forwarded_total"));
        situations.add(Situation.DAMAGED_RECORD_MET, metrics.total("records_damaged_total"));
        situations.add(Situation.DAMAGED_RECORD_RESCUED, metrics.total("records_rescued_total"));
        situations.add(Situation.TOO_MANY_SIBLINGS, metrics.total("siblings_refused_total"));
        situations.add(Situation.REPLICA_CAUGHT_UP_BY_EXCHANGE, metrics.total("anti_entropy_keys_pulled_total"));
        situations.add(Situation.SUSPECT_LEAF_REBUILT, metrics.total("merkle_leaves_corrected_total"));
        situations.add(Situation.SLOT_HANDED_OVER, metrics.total("transfers_handed_over_total"));
        situations.add(Situation.SLOT_TAKEN_OVER, metrics.total("slots_taken_over_total"));
        situations.add(Situation.FORWARDED_TO_NEW_OWNER, metrics.total("transfer_forwards_total"));
        situations.add(Situation.READ_FROM_NEW_OWNER, metrics.total("transfer_reads_proxied_total"));
        situations.add(Situation.HANDOVER_SET_BACK, metrics.total("transfers_set_back_total"));
        situations.add(Situation.STALE_RING_REFUSED, metrics.total("stale_ring_total"));
        situations.add(Situation.RECORD_CLEARED_AWAY, metrics.total("transfer_records_purged_total"));
        situations.add(
                Situation.LEVEL_RAISED,
                cluster.ring().latest().level() - plan.deployment().level());
        situations.add(Situation.COLLECTED, metrics.total("tombstones_collected_total"));
        situations.add(Situation.TOUCHED, metrics.total("sim_touches_total"));
        situations.add(Situation.WRITER_ALONE, metrics.total("sim_conditional_writes_alone_total"));
        situations.add(Situation.WRITER_CONTESTED, metrics.total("sim_conditional_writes_contested_total"));
        situations.add(Situation.COLD_READ, cluster.coldReads());
        situations.add(Situation.NO_OP_WAITED_FOR_BARRIER, cluster.barriersWaited());
        if (metrics.total("dot_conflict_total") > 0) {
            violations.add(new Violation("I8", "", "a merge found two values with one dot"));
        }
    }

    static String stackOf(Throwable defect) {
        StringBuilder text = new StringBuilder();
        @Nullable Throwable at = defect;
        while (at != null) {
            StackTraceElement[] frames = at.getStackTrace();
            for (int i = 0; i < Math.min(8, frames.length); i++) {
                text.append("\n      at ").append(frames[i]);
            }
            at = at.getCause();
            if (at != null) {
                text.append("\n    caused by ").append(at);
            }
        }
        return text.toString();
    }
}
