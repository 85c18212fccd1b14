package dev.quorate.simulation;

import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.workload.Stage;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import dev.quorate.simulation.world.Subject;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one plan: the clusters start, the workloads run under faults, the faults are healed, all background work ends,
 * and the workloads make their last checks.
 */
public final class Simulation {
    private final Plan plan;
    private final SimWorld world;
    private final Fleet fleet;
    private final Stage stage;

    private Simulation(Plan plan, Subject subject) {
        this.plan = plan;
        this.world = new SimWorld(plan.seed());
        this.fleet = new Fleet(world, plan.clusters(), plan.links(), plan::buckets, subject);
        this.stage = Stage.of(fleet, plan.grouping());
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
            stage.play(() -> plan.workloads().stream()
                    .map(workload -> workload.start(stage))
                    .toList());
        } catch (RuntimeException | AssertionError defect) {
            stage.findings()
                    .violations()
                    .add(new Violation(
                            Violation.DEFECT, "", "at " + world.now() / 1_000 + "us: " + defect + stackOf(defect)));
        }
        fleet.clusters().forEach(SimCluster::finish);
        countSituations();
        Map<Fault.Kind, Integer> faults = new EnumMap<>(Fault.Kind.class);
        plan.clusters()
                .forEach(cluster -> cluster.faults().forEach(fault -> faults.merge(fault.kind(), 1, Integer::sum)));
        return new RunReport(
                plan,
                stage.checks().finish(),
                world.trace(),
                world.events(),
                fleet.clusters().stream()
                        .mapToLong(cluster -> cluster.network().messages())
                        .sum(),
                world.now(),
                stage.calls().operations(),
                faults,
                fleet.clusters().stream()
                        .mapToInt(SimCluster::crashesThatLostData)
                        .sum(),
                fleet.situations(),
                fleet.metrics().totals());
    }

    private void countSituations() {
        Situations situations = fleet.situations();
        SimMetrics metrics = fleet.metrics();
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
        situations.add(Situation.OFFER_HEDGED, metrics.total("offers_hedged_total"));
        situations.add(Situation.OFFER_REBUILT, metrics.total("offers_rebuilt_total"));
        situations.add(Situation.OFFER_GIVEN_UP, metrics.total("offers_given_up_total"));
        situations.add(Situation.OFFER_WITHOUT_PARTNER, metrics.total("offers_without_partner_total"));
        situations.add(Situation.REPETITION_FOUND, metrics.total("repetitions_found_total"));
        situations.add(Situation.REPETITION_IN_DOUBT, metrics.total("repetitions_in_doubt_total"));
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
        situations.add(Situation.COLLECTED, metrics.total("tombstones_collected_total"));
        situations.add(Situation.TOUCHED, metrics.total("sim_touches_total"));
        situations.add(Situation.WRITER_ALONE, metrics.total("sim_conditional_writes_alone_total"));
        situations.add(Situation.WRITER_CONTESTED, metrics.total("sim_conditional_writes_contested_total"));
        for (SimCluster cluster : fleet.clusters()) {
            situations.add(
                    Situation.LEVEL_RAISED,
                    cluster.ring().latest().level() - cluster.deployment().level());
        }
    }

    private static String stackOf(Throwable defect) {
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
