package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.GroupListed;
import dev.quorate.proto.peer.v1.QueryPage;
import dev.quorate.server.grpc.ProtoValues;

/** The messages of queries between nodes. Decoders throw as those of {@link PeerCodec} do. */
final class QueryPageCodec {
    /** The bound behind a sort key has one more byte. */
    private static final int LONGEST_BOUND = GroupedKey.MAX_SORT_KEY_LENGTH + 1;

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

    static PeerRequest request(QueryPage message) {
        Check.argument(
                message.getMaxEntries() > 0 && message.getMaxEntries() <= PeerRequest.QueryPage.MAX_ENTRIES,
                "a page of %s entries",
                message.getMaxEntries());
        int boundBytes = Math.max(message.getStart().size(), message.getEnd().size());
        Check.argument(boundBytes <= LONGEST_BOUND, "a bound of %s bytes", boundBytes);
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
