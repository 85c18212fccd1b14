package dev.quorate.simulation.world;

import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.WireSizes;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SimCluster} of up to hundreds of nodes that follows a script instead of a plan. It has the first ring and the settings of a real cluster, one
 * event loop for each node, and only the faults that its caller causes.
 */
public final class LargeCluster {
    /** Something that the script waits for has not happened. */
    public static final class TimeLimitException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TimeLimitException(String what, Duration limit) {
            super("waited " + limit.toSeconds() + " simulated seconds in vain until " + what);
        }
    }

    private static final Bucket BUCKET =
            new Bucket(Bucket.DEFAULT_NAME, 1, ClusterSize.REPLICAS, 2, 2, Bucket.BlindWrites.OVERWRITE_SEEN);
    private static final long LATENCY_NANOS = 300_000;
    private static final long SYNC_NANOS = 500_000;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration DRAIN = Duration.ofSeconds(1);

    /** The founders start within this time. */
    private static final Duration STARTS = Duration.ofSeconds(3);

    /** By then, the traffic of their starts is over. */
    private static final Duration SETTLED = Duration.ofSeconds(25);

    private final SimWorld world;
    private final Fleet fleet;
    private final MachineRoom room;
    private final DownVerdicts verdicts;
    private @Nullable Traffic traffic;

    private LargeCluster(long seed, ClusterSize size, LifecycleConfig lifecycle) {
        this.world = new SimWorld(seed);
        this.fleet = Fleet.of(world, new NodeSettings(world, spec(seed, size), size.firstRing(), BUCKET, lifecycle));
        this.room = fleet.first().room();
        this.verdicts = new DownVerdicts(world);
    }

    /** Starts the founders, and lets time pass until the cluster is at rest. */
    public static LargeCluster bootstrap(long seed, ClusterSize size, LifecycleConfig lifecycle) {
        LargeCluster cluster = new LargeCluster(seed, size, lifecycle);
        cluster.room.keepAddresses();
        cluster.room.observe(cluster.new Observer());

        SimRandom random = cluster.world.random("starts", 0);
        for (SimMachine machine : cluster.room.machines().subList(0, size.founders())) {
            machine.disk().admitted(cluster.ring());
            cluster.after(Duration.ofNanos(random.between(0, STARTS.toNanos())), () -> cluster.room.start(machine));
        }
        cluster.pass(SETTLED);
        return cluster;
    }

    private static ClusterSpec spec(long seed, ClusterSize size) {
        ReplicationConfig replication = ReplicationConfig.DEFAULTS;
        Setup setup = new Setup(
                seed,
                size.machines(),
                BUCKET.n(),
                BUCKET.r(),
                BUCKET.w(),
                size.log2Slots(),
                /* keys= */ 0,
                /* clients= */ 0,
                BUCKET.blindWrites(),
                LATENCY_NANOS,
                /* inOrder= */ true,
                SYNC_NANOS,
                /* coldReads= */ 0,
                /* coldNanos= */ 0,
                /* skewMillis= */ 0,
                /* drift= */ 0,
                replication.hedgeAfter().toNanos(),
                replication.compareProbability(),
                replication.maxSiblings(),
                /* chaosNanos= */ 0,
                /* lost= */ 0,
                /* lostByCrash= */ false,
                BUCKET.readMode(),
                BUCKET.writeMode(),
                BUCKET.readRepair(),
                replication.hintBytesPerOwner(),
                size.founders());
        return ClusterSpec.of(setup);
    }

    public Fleet fleet() {
        return fleet;
    }

    /** The latest ring that any node has adopted. */
    public RingState ring() {
        return fleet.first().ring().latest();
    }

    public DownVerdicts verdicts() {
        return verdicts;
    }

    public void pass(Duration time) {
        world.pass(time.toNanos());
    }

    public void after(Duration delay, Runnable task) {
        world.after(delay.toNanos(), SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, task);
    }

    /**
     * Lets time pass until the condition holds, and returns that time.
     *
     * @throws TimeLimitException if it does not hold within the limit
     */
    public Duration await(String what, Duration limit, BooleanSupplier condition) {
        Duration waited = Duration.ZERO;
        for (; !condition.getAsBoolean(); waited = waited.plus(POLL)) {
            if (waited.compareTo(limit) >= 0) {
                throw new TimeLimitException(what, limit);
            }
            pass(POLL);
        }
        return waited;
    }

    /** Counts the messages while the script runs. It must let time pass. */
    public Traffic measure(WireSizes sizes, Runnable script) {
        Traffic counted = new Traffic(sizes);
        long beganNanos = world.now();
        traffic = counted;
        script.run();
        traffic = null;
        counted.end(ring().active().size(), world.now() - beganNanos);
        return counted;
    }

    /** The machine loses what it has not synced, and its connections seem open for some seconds. */
    public void cutPower(int machine) {
        room.end(room.machine(machine), 0, true);
    }

    public void start(int machine) {
        fleet.first().revive(machine);
    }

    /** Begins to stop the node in good order, and starts it again so long from now. */
    public void restart(int machine, Duration away) {
        SimProcess process = Objects.requireNonNull(room.process(machine));
        process.loop().run(process.core()::drain);
        after(DRAIN, () -> {
            room.stopDrained(process);
            room.end(room.machine(machine), 1, false);
        });
        after(away, () -> start(machine));
    }

    private final class Observer implements ClusterObserver {
        @Override
        public MembershipListener listener(SimProcess process) {
            return verdicts.started(process);
        }

        @Override
        public void ended(SimProcess process) {
            verdicts.ended(process);
        }

        @Override
        public void carried(SimMessage message) {
            if (traffic != null) {
                traffic.count(message);
            }
        }
    }
}
