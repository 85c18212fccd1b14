package dev.quorate.server.grpc.admin;

import dev.quorate.core.model.Check;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.scaling.Hold;
import dev.quorate.core.scaling.ScalingDecision;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.HoldReason;
import dev.quorate.server.grpc.ProtoValues;
import java.util.Objects;

/** Autoscaling in the administration API. */
final class ScalingCodec {
    private ScalingCodec() {}

    static dev.quorate.proto.admin.v1.Work work(Work work) {
        var message = dev.quorate.proto.admin.v1.Work.newBuilder()
                .setDemand(work.demand())
                .setLow(work.low())
                .setUsedBytes(work.usedMiB() << 20)
                .setDiskBytes(work.diskMiB() << 20)
                .setLatePercent(work.latePercent())
                .setBusiestSlot(work.busiestSlot())
                .setBusiestSlotPercent(work.busiestPercent());
        return (work.hasPeak() ? message.setPeak(work.peak()) : message).build();
    }

    static GetAutoscaleResponse.Builder decision(ScalingDecision decision) {
        GetAutoscaleResponse.Builder message = GetAutoscaleResponse.newBuilder()
                .setNodes(decision.nodes())
                .setNeeded(decision.needed())
                .setWanted(decision.wanted())
                .setNeededForTraffic(decision.neededForTraffic())
                .setNeededForDisks(decision.neededForDisks())
                .setDemand(decision.demand())
                .setCapacity(decision.capacity())
                .addAllExplanation(decision.explanation());
        for (ScalingDecision.RackTotal rack : decision.racks()) {
            message.addRacks(GetAutoscaleResponse.Rack.newBuilder()
                    .setDatacenter(rack.datacenter())
                    .setRack(rack.rack())
                    .setNodes(rack.nodes())
                    .setWanted(rack.wanted()));
        }
        for (Hold hold : decision.holds()) {
            message.addHolds(GetAutoscaleResponse.Hold.newBuilder()
                    .setReason(reason(hold.reason()))
                    .setHoldsJoins(hold.holdsJoins())
                    .setBecause(hold.because()));
        }
        return message;
    }

    private static HoldReason reason(Hold.HoldReason reason) {
        return switch (reason) {
            case OFF -> HoldReason.HOLD_REASON_OFF;
            case CHANGES_STAGED -> HoldReason.HOLD_REASON_CHANGES_STAGED;
            case TRANSFERS_PAUSED -> HoldReason.HOLD_REASON_TRANSFERS_PAUSED;
            case VOTERS_DOWN -> HoldReason.HOLD_REASON_VOTERS_DOWN;
            case WORK_UNKNOWN -> HoldReason.HOLD_REASON_WORK_UNKNOWN;
            case NODE_DOWN -> HoldReason.HOLD_REASON_NODE_DOWN;
            case RECOVERING -> HoldReason.HOLD_REASON_RECOVERING;
            case HINTS_WAIT -> HoldReason.HOLD_REASON_HINTS_WAIT;
            case PLACEMENT -> HoldReason.HOLD_REASON_PLACEMENT;
            case DISK -> HoldReason.HOLD_REASON_DISK;
        };
    }

    static AutoscaleSettings settings(ScalingSettings settings, long nowSeconds) {
        AutoscaleSettings.Builder message = AutoscaleSettings.newBuilder()
                .setLeast(settings.least())
                .setMost(settings.most())
                .setCapacity(settings.capacity())
                .setTarget(settings.targetPercent() / 100.0)
                .setJoinAfter(ProtoValues.duration(settings.joinAfter().toNanos()))
                .setLeaveAfter(ProtoValues.duration(settings.leaveAfter().toNanos()))
                .setReplaceAfter(ProtoValues.duration(settings.replaceAfter().toNanos()));
        if (settings.reservedAt(nowSeconds) > 0) {
            message.setAtLeast(AutoscaleSettings.Reservation.newBuilder()
                    .setNodes(settings.reservedNodes())
                    .setEndTime(ProtoValues.timestamp(1000 * settings.reservedUntilSeconds())));
        }
        return message.build();
    }

    /** @throws IllegalArgumentException with a message for the operator */
    static ScalingSettings changed(ScalingSettings now, AutoscaleSettings change, long nowSeconds) {
        int reserved = change.hasAtLeast() ? change.getAtLeast().getNodes() : now.reservedAt(nowSeconds);
        long until = change.hasAtLeast() ? change.getAtLeast().getEndTime().getSeconds() : now.reservedUntilSeconds();
        Check.argument(reserved == 0 || until > nowSeconds, "at-least must end in the future");
        ScalingSettings changed = new ScalingSettings(
                change.hasLeast() ? change.getLeast() : now.least(),
                change.hasMost() ? change.getMost() : now.most(),
                change.hasCapacity() ? change.getCapacity() : now.capacity(),
                change.hasTarget() ? (int) Math.rint(100 * change.getTarget()) : now.targetPercent(),
                Objects.requireNonNullElse(
                        ProtoValues.duration(change.hasJoinAfter(), change.getJoinAfter()), now.joinAfter()),
                Objects.requireNonNullElse(
                        ProtoValues.duration(change.hasLeaveAfter(), change.getLeaveAfter()), now.leaveAfter()),
                reserved,
                reserved == 0 ? 0 : until,
                Objects.requireNonNullElse(
                        ProtoValues.duration(change.hasReplaceAfter(), change.getReplaceAfter()), now.replaceAfter()));
        Check.argument(
                !changed.isOn() || reserved <= changed.most(),
                "at-least is %d, which is more than max-nodes, %d",
                reserved,
                changed.most());
        return changed;
    }
}
