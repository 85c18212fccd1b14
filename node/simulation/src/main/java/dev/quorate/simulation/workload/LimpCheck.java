package dev.quorate.simulation.workload;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Fitness;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Limp;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reads each node's fitness as an operator would. A clear fault must be named with its cause within two seconds, and no other node may limp. */
final class LimpCheck {
    private static final long MILLI = 1_000_000;
    private static final long INTERVAL_NANOS = 50 * MILLI;
    private static final long NAMED_WITHIN_NANOS = 2_000 * MILLI;

    /** Shorter delays may stay below the limit of the moving average. */
    private static final long CLEAR_DELAY_NANOS = 50 * MILLI;

    private static final long CLEAR_PAUSE_NANOS = 150 * MILLI;

    private final Stage stage;
    private final SimCluster cluster;
    private final long originNanos;
    private final Set<Integer> mayLimp = new TreeSet<>();
    private final List<Fault> unnamed = new ArrayList<>();

    /** @param faults those that make single machines worse than the others; their times count from now */
    LimpCheck(Stage stage, List<Fault> faults) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.originNanos = stage.world().now();
        for (Fault fault : faults) {
            mayLimp.add(fault.machine());
            if (new Limp(fault).isAlone(faults) && isClear(fault)) {
                unnamed.add(fault);
            }
        }
    }

    private boolean isClear(Fault fault) {
        Limp limp = new Limp(fault);
        long lastsNanos = Math.min(fault.durationNanos(), cluster.setup().chaosNanos() - fault.atNanos());
        return lastsNanos > NAMED_WITHIN_NANOS + INTERVAL_NANOS
                && switch (fault.kind()) {
                    case PAUSE -> true;
                    case SHORT_PAUSES -> limp.strengthNanos() >= CLEAR_PAUSE_NANOS;
                    case STALLED_DISK -> limp.isSteady();
                    case SLOW_SYNCS -> limp.isSteady() && limp.strengthNanos() >= CLEAR_DELAY_NANOS;
                    case CUT_FROM_PEERS -> limp.isSteady() && limp.affectsAllPeers();
                    case SLOW_LINKS ->
                        limp.isSteady() && limp.affectsAllPeers() && limp.strengthNanos() >= CLEAR_DELAY_NANOS;
                    default -> false;
                };
    }

    /** Looks again and again, until the time of the faults is over. */
    void watch() {
        long sinceNanos = stage.world().now() - originNanos;
        if (sinceNanos >= cluster.setup().chaosNanos()) {
            return;
        }
        for (SimProcess process : cluster.serving()) {
            if (!process.loop().paused()) {
                process.loop().run(() -> read(process.machine(), process.shard().fitness(), sinceNanos));
            }
        }
        for (Fault fault : List.copyOf(unnamed)) {
            if (sinceNanos - fault.atNanos() >= NAMED_WITHIN_NANOS) {
                unnamed.remove(fault);
                stage.findings().violated(Violation.MISJUDGED, "", "no node has named " + fault);
            }
        }
        stage.calls().later(INTERVAL_NANOS, this::watch);
    }

    private void read(int machine, Fitness fitness, long sinceNanos) {
        // Each wrong judgement is reported once.
        if (fitness.limp() != null && mayLimp.add(machine)) {
            stage.findings()
                    .violated(Violation.MISJUDGED, "", "n" + machine + " is no worse than the others: " + fitness);
        }
        if (unnamed.removeIf(fault -> sinceNanos >= fault.atNanos() && names(machine, fitness, fault))) {
            stage.calls().met("limps_named");
        }
    }

    /** A frozen node cannot report anything, so its peers must. */
    private static boolean names(int machine, Fitness fitness, Fault fault) {
        if (fault.kind() == Fault.Kind.PAUSE) {
            return fitness.latePeers().contains(new NodeId(fault.machine()));
        }
        Fitness.LimpCause cause = switch (fault.kind()) {
            case SHORT_PAUSES -> Fitness.LimpCause.PAUSES;
            case SLOW_LINKS -> Fitness.LimpCause.NETWORK;
            case CUT_FROM_PEERS -> Fitness.LimpCause.CUT_OFF;
            default -> Fitness.LimpCause.DISK;
        };
        Fitness.Limp limp = fitness.limp();
        return machine == fault.machine() && limp != null && limp.cause() == cause;
    }
}
