package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.proto.kv.v1.Report;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports in answers to clients. All answers of a node have one of a few reports, so their encoded messages are cached: a look-up is cheaper than a new
 * message. Any thread may use it.
 */
final class ReportMessages {
    /** Far more than three nodes need; further reports are not cached. */
    private static final int MOST_KEPT = 1024;

    private static final Map<dev.quorate.core.operation.Report, Report> KEPT = new ConcurrentHashMap<>();

    private ReportMessages() {}

    static Report of(dev.quorate.core.operation.Report report) {
        Report kept = KEPT.get(report);
        if (kept != null) {
            return kept;
        }
        Report message = message(report);
        if (KEPT.size() < MOST_KEPT) {
            KEPT.put(report, message);
        }
        return message;
    }

    private static Report message(dev.quorate.core.operation.Report report) {
        Report.Builder message = Report.newBuilder()
                .setCoordinatorBytes(name(report.coordinator()))
                .setAcknowledgements(report.acknowledged().size())
                .setPrimaries(report.primaries())
                .setFallbacks(report.fallbacks())
                .setRequired(report.required())
                .setStrict(report.strict())
                .setAlone(report.contest() == Contest.ALONE)
                .setContested(report.contest() == Contest.CONTESTED)
                .setOverwrote(report.overwrite() != Overwrite.UNKNOWN)
                .setRewritten(report.overwrite() == Overwrite.REWRITTEN);
        for (NodeId node : report.acknowledged()) {
            message.addNodesBytes(name(node));
        }
        for (NodeId owner : report.hinted()) {
            message.addHintedBytes(name(owner));
        }
        return message.build();
    }

    /** As bytes, since text would be encoded again with every answer. */
    private static ByteString name(NodeId node) {
        return ByteString.copyFromUtf8(node.toString());
    }
}
