package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.proto.peer.v1.DiskReport;
import dev.quorate.proto.peer.v1.PeerClocks;
import dev.quorate.proto.peer.v1.Pong;

/** The answer to a ping, between core and the wire. */
final class PongCodec {
    private PongCodec() {}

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
