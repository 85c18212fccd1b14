package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.workload.ClientOp;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the plans of {@code kvctl sim} (swarm testing): each has a few kinds of faults, its own operations and settings,
 * with extremes as likely as average values. Plans with a little of everything would seldom reach deep states.
 */
public final class PlanGenerator {
    private static final long MILLI = 1_000_000;

    /** Share of seeds in which writes count fallbacks by default. */
    private static final double SLOPPY_WRITES = 0.6;

    private static final double SLOPPY_READS = 0.3;

    /** Share of seeds in which the ring changes. */
    private static final double RINGS_THAT_CHANGE = 0.35;

    private static final List<RingChange.Command> CHANGES = List.of(
            RingChange.Command.JOIN,
            RingChange.Command.JOIN,
            RingChange.Command.JOIN,
            RingChange.Command.LEAVE,
            RingChange.Command.LEAVE,
            RingChange.Command.REPLACE,
            RingChange.Command.REPLACE,
            RingChange.Command.WEIGHT,
            RingChange.Command.WEIGHT,
            RingChange.Command.CANCEL,
            RingChange.Command.PAUSE,
            RingChange.Command.SPLIT);

    /** Faults that have an effect only with another machine. */
    private static final Set<Fault.Kind> BETWEEN_MACHINES = EnumSet.of(
            Fault.Kind.PARTITION,
            Fault.Kind.ONE_WAY_PARTITION,
            Fault.Kind.LINK_BREAK,
            Fault.Kind.APPLIED_BUT_REPORTED_FAILED,
            Fault.Kind.LOSS,
            Fault.Kind.DUPLICATION,
            Fault.Kind.DELAY,
            Fault.Kind.BRIDGE_PARTITION,
            Fault.Kind.RING_PARTITION,
            Fault.Kind.FLAPPING,
            Fault.Kind.SWIZZLE_CLOG);

    /** The kinds of the first plans, before {@link #plan}: seeds that once found a defect still make the same plan. */
    private static final Set<Fault.Kind> FIRST_KINDS = EnumSet.range(Fault.Kind.CRASH, Fault.Kind.IDENTITY_ROLLED_BACK);

    private static final Set<ClientOp.Action> FIRST_OPERATIONS =
            EnumSet.range(ClientOp.Action.GET, ClientOp.Action.PUT_AGAIN);

    /** Use their own random numbers and are added to the other faults, so that existing plans stay the same. */
    private static final List<Fault.Kind> LATER_KINDS = List.of(Fault.Kind.NEW_ADDRESSES, Fault.Kind.FULL_DISK);

    /** Share of seeds with these faults. */
    private static final double LATER_FAULTS = 0.3;

    /**
     * Faults that lose data of a disk: one kind at a time, and not in every seed, or too few guarantees are left to
     * check.
     */
    static final List<Fault.Kind> AMNESIA =
            List.of(Fault.Kind.RESTORED_IMAGE, Fault.Kind.SWAPPED_DISKS, Fault.Kind.WIPED_DISK);

    /** Faults whose duration matters. */
    private static final List<Fault.Kind> LASTING =
            List.of(Fault.Kind.PAUSE, Fault.Kind.PAUSE, Fault.Kind.CRASH, Fault.Kind.PARTITION, Fault.Kind.FLAPPING);

    /** Faults that cost neither data nor time, so that strict reads and sessions have to work (T16). */
    private static final Set<Fault.Kind> CALM = EnumSet.of(
            Fault.Kind.CRASH,
            Fault.Kind.GRACEFUL_RESTART,
            Fault.Kind.POWER_LOSS,
            Fault.Kind.COORDINATOR_CRASH,
            Fault.Kind.DELAY,
            Fault.Kind.SLOW_DISK);

    /** The kind of operations that clients make. */
    private enum Mix {
        /** A mixture of all. */
        MIXED,
        /** (d) Few keys, written, deleted and written again. */
        CHURN,
        /** (f) Many keys, each written now and then. */
        MANY_KEYS,
        /** Each client continues from its last answer, as with the SDK. */
        SESSIONS
    }

    private final long seed;
    private final SimRandom random;
    private final boolean first;
    private final Mix mix;
    private final Set<Fault.Kind> allowed;
    private final boolean minutes;
    private final @Nullable SimRandom swarm;
    private final @Nullable SimRandom ringChanges;

    private PlanGenerator(long seed, boolean first, boolean wipesDisks) {
        this.seed = seed;
        this.random = SimRandom.fork(seed, "plan", 0);
        this.first = first;
        if (first) {
            this.swarm = null;
            this.ringChanges = null;
            this.mix = Mix.MIXED;
            this.allowed = FIRST_KINDS;
            this.minutes = false;
            return;
        }
        SimRandom drawn = SimRandom.fork(seed, "swarm", 0);
        this.swarm = drawn;
        this.mix = drawn.chance(0.6)
                ? Mix.MIXED
                : drawn.pick(List.of(
                        Mix.CHURN, Mix.CHURN, Mix.CHURN, Mix.SESSIONS, Mix.SESSIONS, Mix.SESSIONS, Mix.MANY_KEYS));
        this.minutes = drawn.chance(0.08);
        Set<Fault.Kind> kinds = drawn.chance(0.06) ? CALM : kinds(drawn);
        SimRandom ring = SimRandom.fork(seed, "ring changes", 0);
        this.ringChanges = !wipesDisks && ring.chance(RINGS_THAT_CHANGE) ? ring : null;
        if (wipesDisks) {
            kinds = EnumSet.copyOf(kinds);
            kinds.removeAll(AMNESIA);
            kinds.add(Fault.Kind.WIPED_DISK);
        } else if (ringChanges != null) {
            kinds = EnumSet.copyOf(kinds);
            // Voters must not forget their promises, and a node that lost its disk is replaced before it may promise
            // again.
            kinds.removeAll(AMNESIA);
        }
        this.allowed = kinds;
    }

    /** For nodes with one event loop. */
    public static Plan plan(long seed) {
        return WrongClocks.addTo(Limps.addTo(Races.addTo(new DeploymentGenerator(basePlan(seed)).generate())));
    }

    /** The plan in one datacenter, with one release and without collection. */
    public static Plan basePlan(long seed) {
        return new PlanGenerator(seed, false, false).generate();
    }

    /** The same with disks that are wiped, and without changes of the ring. */
    static Plan withWipedDisks(long seed) {
        return new PlanGenerator(seed, false, true).generate();
    }

    /** The same plan for processes with up to so many event loops, with pauses of single loops if there are several. */
    public static Plan plan(long seed, int mostLoops) {
        return withLoops(plan(seed), mostLoops);
    }

    public static Plan withLoops(Plan plan, int mostLoops) {
        ClusterSpec cluster = plan.first();
        List<Fault> faults = new ArrayList<>(cluster.faults());
        SimRandom own = SimRandom.fork(plan.seed(), "loops", 0);
        add(cluster.setup(), faults, Fault.Kind.LOOP_PAUSE, mostLoops == 1 ? 0 : own.nextInt(8), own);
        return plan.withCluster(cluster.withFaults(faults).withLoops(mostLoops));
    }

    /** The plans of the first generator: seconds of faults, no lost data, no permanently lost machine. */
    public static Plan firstPlan(long seed) {
        return new PlanGenerator(seed, true, false).generate();
    }

    /** All kinds that are not added later, but at most one of those that lose data of a disk. */
    private static Set<Fault.Kind> kinds(SimRandom swarm) {
        Set<Fault.Kind> kinds = EnumSet.range(Fault.Kind.CRASH, Fault.Kind.WIPED_DISK);
        kinds.removeAll(AMNESIA);

        if (swarm.chance(0.35)) {
            kinds.add(swarm.pick(AMNESIA));
        }
        return kinds;
    }

    private Plan generate() {
        int founders = nodes();
        int nodes = founders + newcomers(founders);
        int n = Math.min(founders, random.pick(List.of(1, 2, 3, 3, 3, 3, 3, 4, 5, 5)));
        int majority = n / 2 + 1;
        boolean usual = random.chance(0.7);
        Setup setup = new Setup(
                seed,
                nodes,
                n,
                usual ? majority : 1 + random.nextInt(n),
                usual ? majority : 1 + random.nextInt(n),
                random.nextInt(5),
                keys(random.pick(List.of(1, 1, 2, 2, 3, 4, 5))),
                2 + random.nextInt(7),
                random.chance(0.75) ? Bucket.BlindWrites.OVERWRITE_SEEN : Bucket.BlindWrites.SIBLING,
                random.betweenByMagnitude(100_000, 5 * MILLI),
                random.chance(0.4),
                random.betweenByMagnitude(100_000, 15 * MILLI),
                random.chance(0.5) ? 0 : random.chance(0.5) ? 0.1 : 0.7,
                random.betweenByMagnitude(100_000, 20 * MILLI),
                random.chance(0.5) ? 0 : random.betweenByMagnitude(10, 24 * 3_600_000L),
                random.chance(0.5) ? 0 : 0.05,
                random.betweenByMagnitude(5 * MILLI, 100 * MILLI),
                random.chance(0.5) ? 0.1 : random.nextDouble(),
                random.chance(0.8) ? 32 : 2 + random.nextInt(5),
                chaos(random.between(3_000, 9_000)) * MILLI,
                lost(nodes),
                swarm != null && swarm.chance(0.5),
                swarm != null && swarm.chance(SLOPPY_READS) ? Mode.SLOPPY : Mode.STRICT,
                swarm != null && swarm.chance(SLOPPY_WRITES) ? Mode.SLOPPY : Mode.STRICT,
                swarm != null && swarm.chance(0.2) ? Bucket.Repair.BLOCKING : Bucket.Repair.ASYNC,
                swarm != null && swarm.chance(0.2) ? swarm.between(50, 500) : 1 << 20,
                founders);
        List<ClientOp> operations = operations(setup);
        return Plan.of(ClusterSpec.of(setup).withFaults(faults(setup)).withChanges(changes(setup)), operations);
    }

    /** The number of machines that may join. 0 if the ring does not change. */
    private int newcomers(int founders) {
        return ringChanges == null ? 0 : Math.min(ringChanges.nextInt(4), 9 - founders);
    }

    /** Changes by operators, mostly one after the other, sometimes all at once. */
    private List<RingChange> changes(Setup setup) {
        List<RingChange> changes = new ArrayList<>();
        if (ringChanges == null) {
            return changes;
        }
        int count = 1 + ringChanges.nextInt(6);
        long latest = setup.chaosNanos() * 8 / 10;
        long at = ringChanges.between(300 * MILLI, latest);
        for (int number = 0; number < count; number++) {
            RingChange.Command kind = ringChanges.pick(CHANGES);
            boolean newcomer = kind == RingChange.Command.JOIN && setup.nodes() > setup.founders();
            int machine = newcomer
                    ? (int) ringChanges.between(setup.founders() + 1, setup.nodes())
                    : 1 + ringChanges.nextInt(setup.nodes());
            changes.add(new RingChange(
                    number,
                    kind,
                    at,
                    1 + ringChanges.nextInt(setup.nodes()),
                    machine,
                    1 + ringChanges.nextInt(setup.nodes()),
                    ringChanges.nextDouble()));
            at = ringChanges.chance(0.3)
                    ? Math.min(latest, at + ringChanges.between(0, 300 * MILLI))
                    : ringChanges.between(200 * MILLI, latest);
        }
        return changes;
    }

    private int keys(int usual) {
        return swarm == null
                ? usual
                : switch (mix) {
                    case MIXED, SESSIONS -> usual;
                    case CHURN -> 1 + usual / 3;
                    case MANY_KEYS -> (int) swarm.between(30, 100);
                };
    }

    private long chaos(long usualMillis) {
        return minutes && swarm != null ? swarm.between(60_000, 300_000) : usualMillis;
    }

    /** Fewer than half of the machines, in one seed of four. */
    private int lost(int nodes) {
        if (swarm == null || nodes < 3 || !swarm.chance(0.25) || ringChanges != null) {
            return 0;
        }
        int lost = 0;
        int most = 1 + swarm.nextInt((nodes - 1) / 2);
        for (int i = 0; i < most; i++) {
            lost |= 1 << swarm.nextInt(nodes);
        }
        return lost;
    }

    private int nodes() {
        return random.chance(0.75) ? random.pick(List.of(3, 3, 3, 4, 5, 5)) : 1 + random.nextInt(9);
    }

    private List<ClientOp> operations(Setup setup) {
        List<ClientOp.Action> kinds = actions();
        boolean anyQuorum = random.chance(0.3);
        ClientOp.Retry retry = random.pick(List.of(ClientOp.Retry.values()));
        double hotKey = random.nextDouble();
        double sticky = random.nextDouble();
        int count = (int) random.between(180, 300) + (mix == Mix.MANY_KEYS ? 150 : 0);
        long meanGap = setup.chaosNanos() / count;
        double burst = 0.3 + 0.6 * random.nextDouble();
        List<ClientOp> operations = new ArrayList<>(count);
        long at = 5 * MILLI;
        for (int number = 0; number < count; number++) {
            // In bursts, since only overlapping operations can conflict.
            at += random.chance(burst)
                    ? random.between(0, 3 * MILLI)
                    : (long) (random.nextDouble() * 2 * meanGap / (1 - burst));
            int node = 1 + random.nextInt(setup.nodes());
            int n = setup.n();
            operations.add(new ClientOp(
                    number,
                    Math.min(at, setup.chaosNanos()),
                    random.nextInt(setup.clients()),
                    random.chance(mix == Mix.MANY_KEYS ? hotKey / 8 : hotKey) ? 0 : random.nextInt(setup.keys()),
                    random.pick(kinds),
                    node,
                    random.chance(sticky) ? node : 1 + random.nextInt(setup.nodes()),
                    anyQuorum ? 1 + random.nextInt(n) : setup.r(),
                    anyQuorum ? 1 + random.nextInt(n) : setup.w(),
                    1 + random.nextInt(4),
                    retry,
                    random.chance(0.15),
                    random.betweenByMagnitude(50, 1_500) * MILLI,
                    random.nextInt(1 << 30),
                    1,
                    1));
        }
        return operations;
    }

    /** Some kinds of operations, each with a random weight. */
    private List<ClientOp.Action> actions() {
        List<ClientOp.Action> kinds = new ArrayList<>();
        switch (mix) {
            case MIXED -> {}
            case CHURN -> {
                kinds.addAll(List.of(
                        ClientOp.Action.GET,
                        ClientOp.Action.READ_MODIFY_WRITE,
                        ClientOp.Action.READ_MODIFY_WRITE,
                        ClientOp.Action.READ_AND_DELETE,
                        ClientOp.Action.READ_AND_DELETE,
                        ClientOp.Action.PUT_IF_ABSENT,
                        ClientOp.Action.BLIND_PUT));
                return kinds;
            }
            case SESSIONS -> {
                kinds.addAll(List.of(
                        ClientOp.Action.GET,
                        ClientOp.Action.GET,
                        ClientOp.Action.SESSION_PUT,
                        ClientOp.Action.SESSION_PUT,
                        ClientOp.Action.SESSION_PUT,
                        ClientOp.Action.SESSION_DELETE));
                return kinds;
            }
            case MANY_KEYS -> {
                kinds.addAll(List.of(
                        ClientOp.Action.GET,
                        ClientOp.Action.READ_MODIFY_WRITE,
                        ClientOp.Action.BLIND_PUT,
                        ClientOp.Action.BLIND_PUT,
                        ClientOp.Action.READ_AND_DELETE));
                return kinds;
            }
        }
        kinds.add(ClientOp.Action.GET);
        // Sometimes only reading, changing and writing back: then the limit for siblings is exact.
        if (random.chance(0.2)) {
            kinds.add(ClientOp.Action.READ_MODIFY_WRITE);
            kinds.add(ClientOp.Action.READ_MODIFY_WRITE);
            return kinds;
        }
        for (ClientOp.Action kind : first ? FIRST_OPERATIONS : EnumSet.allOf(ClientOp.Action.class)) {
            int weight = random.chance(0.5) ? 0 : 1 + random.nextInt(4);
            boolean unlikely = kind == ClientOp.Action.BLIND_DELETE || kind == ClientOp.Action.STALE_DELETE;
            for (int i = 0; i < (unlikely ? Math.min(1, weight) : weight); i++) {
                kinds.add(kind);
            }
        }
        kinds.add(ClientOp.Action.READ_MODIFY_WRITE);
        return kinds;
    }

    private List<Fault> faults(Setup setup) {
        List<Fault.Kind> possible = new ArrayList<>();
        for (Fault.Kind kind : allowed) {
            boolean needsPeers = BETWEEN_MACHINES.contains(kind);
            boolean needsOneKey = kind == Fault.Kind.IDENTITY_ROLLED_BACK;
            if ((!needsPeers || setup.nodes() > 1) && (!needsOneKey || setup.keys() == 1)) {
                possible.add(kind);
            }
        }
        List<Fault.Kind> chosen = new ArrayList<>();
        if (random.chance(0.75)) {
            chosen.add(Fault.Kind.POWER_LOSS);
        }
        if (random.chance(0.2) && setup.nodes() > 1 && allowed.contains(Fault.Kind.DAMAGED_RECORD)) {
            // Data that only the damaged record has is at risk only while its owner is cut off.
            chosen.add(Fault.Kind.DAMAGED_RECORD);
            chosen.add(random.pick(List.of(Fault.Kind.PARTITION, Fault.Kind.ONE_WAY_PARTITION, Fault.Kind.LOSS)));
        }
        int kinds = 3 + random.nextInt(3);
        if (minutes && swarm != null) {
            chosen.add(swarm.pick(LASTING));
        }
        AMNESIA.stream().filter(allowed::contains).forEach(chosen::add);
        while (chosen.size() < kinds) {
            Fault.Kind kind = random.pick(possible);
            if (!chosen.contains(kind) && !hidesTheOther(kind, chosen)) {
                chosen.add(kind);
            }
        }
        // One seed in ten has very many faults.
        int count = (int) (random.chance(0.9) ? random.between(6, 14) : random.between(20, 50));
        // Faults in quick succession, often on one machine, lead to states that single ones never reach.
        double clustered = random.nextDouble() * 0.7;
        List<Fault> faults = new ArrayList<>(count);
        long latest = setup.chaosNanos() * 9 / 10;
        long at = 0;
        int machine = 1;
        for (int number = 0; number < count; number++) {
            boolean follows = number > 0 && random.chance(clustered);
            at = follows ? Math.min(latest, at + random.between(0, 400 * MILLI)) : random.between(200 * MILLI, latest);
            machine = follows && random.chance(0.5) ? machine : 1 + random.nextInt(setup.nodes());
            // Each kind at least once, then random ones.
            Fault.Kind kind = number < chosen.size() ? chosen.get(number) : random.pick(chosen);
            faults.add(fault(setup, number, kind, at, machine));
        }
        addLaterKinds(setup, faults);
        return faults;
    }

    private void addLaterKinds(Setup setup, List<Fault> faults) {
        SimRandom own = SimRandom.fork(seed, "later kinds", 0);
        if (first || !own.chance(LATER_FAULTS)) {
            return;
        }
        add(setup, faults, own.pick(LATER_KINDS), 1 + own.nextInt(3), own);
    }

    static void add(Setup setup, List<Fault> faults, Fault.Kind kind, int count, SimRandom own) {
        for (int i = 0; i < count; i++) {
            faults.add(new Fault(
                    faults.size(),
                    kind,
                    own.between(200 * MILLI, setup.chaosNanos() * 9 / 10),
                    own.betweenByMagnitude(20, 3_000) * MILLI,
                    1 + own.nextInt(setup.nodes()),
                    1 + own.nextInt(setup.nodes()),
                    (int) own.between(0, (1 << setup.nodes()) - 1),
                    own.nextDouble(),
                    own.nextInt(1 << 30)));
        }
    }

    /** Up to two minutes in long runs, where half of the faults last long. */
    private long duration() {
        if (!minutes) {
            return random.betweenByMagnitude(20, 3_000);
        }
        return random.chance(0.5) ? random.between(30_000, 120_000) : random.betweenByMagnitude(300, 60_000);
    }

    /**
     * A node notices an old identity by its own records, so these must not be restored from others at the same time.
     */
    private static boolean hidesTheOther(Fault.Kind kind, List<Fault.Kind> chosen) {
        return kind == Fault.Kind.IDENTITY_ROLLED_BACK && chosen.contains(Fault.Kind.DAMAGED_RECORD)
                || kind == Fault.Kind.DAMAGED_RECORD && chosen.contains(Fault.Kind.IDENTITY_ROLLED_BACK);
    }

    private Fault fault(Setup setup, int number, Fault.Kind kind, long at, int machine) {
        return new Fault(
                number,
                kind,
                at,
                duration() * MILLI,
                machine,
                1 + random.nextInt(setup.nodes()),
                (int) random.between(0, (1 << setup.nodes()) - 1),
                random.nextDouble(),
                random.nextInt(1 << 30));
    }
}
