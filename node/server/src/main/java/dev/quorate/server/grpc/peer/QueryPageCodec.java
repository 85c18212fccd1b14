package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.GroupListed;
import dev.quorate.proto.peer.v1.GroupSummarized;
import dev.quorate.proto.peer.v1.QueryPage;
import dev.quorate.proto.peer.v1.QuerySpans;
import dev.quorate.server.grpc.ProtoValues;

/** The messages of queries between nodes. Decoders throw as those of {@link PeerCodec} do. */
final class QueryPageCodec {
    /** A sort key is shorter than its key by more than the one byte that the bound behind it adds. */
    private static final int MAX_BOUND_BYTES = Key.MAX_LENGTH;

    private QueryPageCodec() {}

    static QueryPage message(PeerRequest.QueryPage request) {
        QueryPage.Builder message = QueryPage.newBuilder()
                .setGroup(PeerCodec.key(request.key()))
                .setRowEpoch(request.rowEpoch())
                .setStart(ProtoValues.wrap(request.from()))
                .setReverse(request.reverse())
                .setKeysOnly(request.keysOnly())
                .setDurable(request.durable())
                .setMaxEntries(request.maxEntries());
        if (request.endExclusive() != null) {
            message.setEnd(ProtoValues.wrap(request.endExclusive()));
        }
        return message.build();
    }

    static PeerRequest.QueryPage request(QueryPage message) {
        Check.argument(
                message.getMaxEntries() > 0 && message.getMaxEntries() <= PeerRequest.QueryPage.MAX_ENTRIES,
                "a page of %s entries",
                message.getMaxEntries());
        int boundBytes = Math.max(message.getStart().size(), message.getEnd().size());
        Check.argument(boundBytes <= MAX_BOUND_BYTES, "a bound of %s bytes", boundBytes);
        return new PeerRequest.QueryPage(
                PeerCodec.key(message.getGroup()),
                message.getRowEpoch(),
                ProtoValues.copyOf(message.getStart()),
                message.hasEnd() ? ProtoValues.copyOf(message.getEnd()) : null,
                message.getReverse(),
                message.getKeysOnly(),
                message.getDurable(),
                message.getMaxEntries());
    }

    static QuerySpans message(PeerRequest.QuerySpans request) {
        return QuerySpans.newBuilder()
                .setRange(message(new PeerRequest.QueryPage(
                        request.key(),
                        request.rowEpoch(),
                        request.from(),
                        request.endExclusive(),
                        request.reverse(),
                        false,
                        request.durable(),
                        1)))
                .setPassesValues(request.passesValues())
                .setFolds(request.folds())
                .setNowMillis(request.nowMillis())
                .setMarginMillis(Math.toIntExact(request.marginMillis()))
                .build();
    }

    static PeerRequest request(QuerySpans message) {
        PeerRequest.QueryPage range = request(message.getRange());
        return new PeerRequest.QuerySpans(
                range.key(),
                range.rowEpoch(),
                range.from(),
                range.endExclusive(),
                range.reverse(),
                range.durable(),
                message.getPassesValues(),
                message.getFolds(),
                message.getNowMillis(),
                Integer.toUnsignedLong(message.getMarginMillis()));
    }

    static GroupSummarized message(PeerReply.GroupSummarized reply) {
        GroupSummarized.Builder message =
                GroupSummarized.newBuilder().setFolds(reply.folds()).setBlocked(reply.blocked());
        for (PeerReply.RangeSummary summary : reply.summaries()) {
            GroupSummarized.Summary.Builder each = GroupSummarized.Summary.newBuilder()
                    .setDigest(summary.digest())
                    .setCount(summary.count());
            if (summary.lastSortKey() != null) {
                each.setLastSortKey(ProtoValues.wrap(summary.lastSortKey()));
            }
            message.addSummaries(each);
        }
        return message.build();
    }

    static PeerReply reply(GroupSummarized message) {
        return new PeerReply.GroupSummarized(
                message.getSummariesList().stream()
                        .map(each -> new PeerReply.RangeSummary(
                                each.hasLastSortKey() ? ProtoValues.copyOf(each.getLastSortKey()) : null,
                                each.getDigest(),
                                each.getCount()))
                        .toList(),
                message.getFolds(),
                message.getBlocked());
    }

    static GroupListed message(PeerReply.GroupListed page) {
        GroupListed.Builder message = GroupListed.newBuilder().setCoveredTo(ProtoValues.wrap(page.coveredTo()));
        for (KeyedObject record : page.records()) {
            message.addRecords(AntiEntropyCodec.message(record));
        }
        return message.build();
    }

    static PeerReply reply(GroupListed message) {
        return new PeerReply.GroupListed(
                AntiEntropyCodec.records(message.getRecordsList()), ProtoValues.copyOf(message.getCoveredTo()));
    }
}
