package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.proto.peer.v1.CatchUp;
import dev.quorate.proto.peer.v1.CatchUpReport;
import dev.quorate.proto.peer.v1.DiskReport;
import dev.quorate.proto.peer.v1.PeerClocks;
import dev.quorate.proto.peer.v1.Ping;
import dev.quorate.proto.peer.v1.Pong;

/** Pings and their answers, between core and the wire. Some questions and reports ride on them. */
final class PingCodec {
    private PingCodec() {}

    static Ping encode(PeerRequest.CatchUp request) {
        return Ping.newBuilder()
                .setCatchUp(CatchUp.newBuilder()
                        .setAbsent(PeerCodec.number(request.absent()))
                        .setHeartbeat(request.heartbeat())
                        .setStep(
                                switch (request.step()) {
                                    case REPORT -> CatchUp.Step.STEP_UNSPECIFIED;
                                    case DELIVER_HINTS -> CatchUp.Step.STEP_DELIVER_HINTS;
                                    case EXCHANGE -> CatchUp.Step.STEP_EXCHANGE;
                                }))
                .build();
    }

    static PeerRequest decode(Ping message) {
        if (message.hasCatchUp()) {
            CatchUp request = message.getCatchUp();
            PeerRequest.CatchUp.CatchUpStep step = switch (request.getStep()) {
                case STEP_UNSPECIFIED -> PeerRequest.CatchUp.CatchUpStep.REPORT;
                case STEP_DELIVER_HINTS -> PeerRequest.CatchUp.CatchUpStep.DELIVER_HINTS;
                case STEP_EXCHANGE -> PeerRequest.CatchUp.CatchUpStep.EXCHANGE;
                case UNRECOGNIZED -> throw new IllegalArgumentException("unknown step " + request.getStepValue());
            };
            return new PeerRequest.CatchUp(PeerCodec.node(request.getAbsent()), request.getHeartbeat(), step);
        }
        if (message.hasCleanStopHeartbeat()) {
            return new PeerRequest.CleanStop(message.getCleanStopHeartbeat());
        }
        return message.getAboutDisk() ? PeerRequest.AskDisk.INSTANCE : PeerRequest.Ping.INSTANCE;
    }

    static Pong encode(PeerReply.CatchUpReport report) {
        return Pong.newBuilder()
                .setCatchUp(CatchUpReport.newBuilder()
                        .setRingVersion(report.ringVersion())
                        .setHeartbeat(report.heartbeat())
                        .setStoppedCleanly(report.stoppedCleanly())
                        .setPending(report.pending()))
                .build();
    }

    static Pong encode(PeerReply.Pong pong) {
        Pong.Builder message = Pong.newBuilder();
        if (pong.delayNanos() != PeerReply.Pong.NO_DELAY) {
            message.setDelayMicros((int) (pong.delayNanos() / 1000));
        }
        ClockReading clocks = pong.clocks();
        if (clocks != null) {
            message.setClocks(PeerClocks.newBuilder()
                    .setMachineMillis(clocks.machineMillis())
                    .setClusterMillis(clocks.clusterMillis())
                    .setAgreed(clocks.agreed()));
        }
        return message.build();
    }

    static Pong encode(PeerReply.DiskReport report) {
        return Pong.newBuilder()
                .setDisk(DiskReport.newBuilder()
                        .setLog2Slots(report.log2Slots())
                        .addAllRefillingSlots(report.refilling())
                        .setHangs(report.hangs()))
                .build();
    }

    static PeerReply decode(Pong message) {
        if (message.hasCatchUp()) {
            CatchUpReport report = message.getCatchUp();
            return new PeerReply.CatchUpReport(
                    report.getRingVersion(), report.getHeartbeat(), report.getStoppedCleanly(), report.getPending());
        }
        if (message.hasDisk()) {
            DiskReport disk = message.getDisk();
            return new PeerReply.DiskReport(disk.getLog2Slots(), disk.getRefillingSlotsList(), disk.getHangs());
        }
        PeerClocks clocks = message.getClocks();
        return new PeerReply.Pong(
                message.hasDelayMicros()
                        ? 1000 * Integer.toUnsignedLong(message.getDelayMicros())
                        : PeerReply.Pong.NO_DELAY,
                message.hasClocks()
                        ? new ClockReading(clocks.getMachineMillis(), clocks.getClusterMillis(), clocks.getAgreed())
                        : null);
    }
}
