package dev.quorate.server.grpc.admin;

import dev.quorate.core.gc.Collector.CollectionStatus;
import dev.quorate.core.reclaim.WaitingRecords;
import dev.quorate.proto.admin.v1.CompactNodeResponse;
import dev.quorate.proto.admin.v1.WaitCause;
import dev.quorate.server.grpc.ProtoValues;
import java.util.ArrayList;
import java.util.List;

/** What a compaction cannot free, in the administration API. */
final class WaitingDataCodec {
    private WaitingDataCodec() {}

    static CompactNodeResponse response(List<WaitingRecords> waiting, CollectionStatus collection, boolean paused) {
        CompactNodeResponse.Builder response = CompactNodeResponse.newBuilder();
        for (WaitingRecords records : waiting) {
            response.addWaitingBuilder()
                    .setCause(cause(records.cause()))
                    .setRecords(records.records())
                    .setBytes(records.bytes())
                    .setEstimated(records.estimated())
                    .setLongestWait(ProtoValues.duration(records.longestWait().toNanos()))
                    .setHeldUpBy(
                            records.cause() == WaitingRecords.Prerequisite.COLLECTION
                                    ? obstacles(collection, paused)
                                    : "");
        }
        return response.build();
    }

    private static WaitCause cause(WaitingRecords.Prerequisite cause) {
        return switch (cause) {
            case COLLECTION -> WaitCause.WAIT_CAUSE_COLLECTION;
            case CHANGE_FEED -> WaitCause.WAIT_CAUSE_CHANGE_FEED;
            case LONGEST_LIFE -> WaitCause.WAIT_CAUSE_LONGEST_LIFE;
            case SWEEP -> WaitCause.WAIT_CAUSE_SWEEP;
            case PURGE -> WaitCause.WAIT_CAUSE_PURGE;
        };
    }

    private static String obstacles(CollectionStatus collection, boolean paused) {
        List<String> obstacles = new ArrayList<>();
        collection.nodes().forEach(node -> obstacles.add(node + " is unreachable"));
        collection.links().forEach(link -> obstacles.add("the link " + link + " does not confirm"));
        if (paused) {
            obstacles.add("the cluster is paused");
        }
        return String.join(", and ", obstacles);
    }
}
