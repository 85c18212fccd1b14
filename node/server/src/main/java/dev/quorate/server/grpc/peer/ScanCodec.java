package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.PageScanned;
import dev.quorate.proto.peer.v1.RangeScanned;
import dev.quorate.proto.peer.v1.ScanPage;
import dev.quorate.proto.peer.v1.ScanRange;
import dev.quorate.proto.peer.v1.ScanSlots;
import dev.quorate.proto.peer.v1.SlotsScanned;
import dev.quorate.server.grpc.ProtoValues;
import java.util.ArrayList;
import java.util.List;

/** The messages of scans between nodes. Decoders throw as those of {@link PeerCodec} do. */
final class ScanCodec {
    private ScanCodec() {}

    static ScanPage message(PeerRequest.ScanPage request) {
        return ScanPage.newBuilder()
                .setFirst(bytes(request.first()))
                .setLast(bytes(request.last()))
                .setRowEpoch(request.rowEpoch())
                .setBucket(request.bucketId())
                .setPrefix(ProtoValues.wrap(request.prefix()))
                .setKeysOnly(request.keysOnly())
                .setMaxKeys(request.maxKeys())
                .build();
    }

    static PeerRequest request(ScanPage message) {
        KeyHash first = AntiEntropyCodec.hash(message.getFirst());
        KeyHash last = AntiEntropyCodec.hash(message.getLast());
        Check.argument(
                first.compareTo(last) <= 0 && message.getMaxKeys() > 0,
                "%s keys from %s to %s",
                message.getMaxKeys(),
                first,
                last);
        return new PeerRequest.ScanPage(
                first,
                last,
                message.getRowEpoch(),
                message.getBucket(),
                ProtoValues.copyOf(message.getPrefix()),
                message.getKeysOnly(),
                message.getMaxKeys());
    }

    static ScanSlots message(PeerRequest.ScanSlots request) {
        ScanSlots.Builder message = ScanSlots.newBuilder()
                .setBucket(request.bucketId())
                .setPrefix(ProtoValues.wrap(request.prefix()))
                .setKeysOnly(request.keysOnly())
                .setMaxKeys(request.maxKeys())
                .setIndexesSince(request.indexesSince());
        request.ranges()
                .forEach(range -> message.addRanges(ScanRange.newBuilder()
                        .setFirst(bytes(range.first()))
                        .setLast(bytes(range.last()))
                        .setRowEpoch(range.rowEpoch())));
        return message.build();
    }

    static PeerRequest request(ScanSlots message) {
        int count = message.getRangesCount();
        Check.argument(
                count > 0 && count <= PeerRequest.ScanSlots.MAX_RANGES && message.getMaxKeys() > 0,
                "%s keys of %s ranges",
                message.getMaxKeys(),
                count);
        List<PeerRequest.ScanRange> ranges = new ArrayList<>(count);
        for (ScanRange range : message.getRangesList()) {
            KeyHash first = AntiEntropyCodec.hash(range.getFirst());
            KeyHash last = AntiEntropyCodec.hash(range.getLast());
            boolean follows =
                    ranges.isEmpty() || ranges.get(ranges.size() - 1).last().compareTo(first) < 0;
            Check.argument(
                    follows && first.compareTo(last) <= 0, "the range from %s to %s is out of order", first, last);
            ranges.add(new PeerRequest.ScanRange(first, last, range.getRowEpoch()));
        }
        return new PeerRequest.ScanSlots(
                ranges,
                message.getBucket(),
                ProtoValues.copyOf(message.getPrefix()),
                message.getKeysOnly(),
                message.getMaxKeys(),
                IndexMessageCodec.ringVersion(message.getIndexesSince()));
    }

    static PageScanned message(PeerReply.PageScanned page) {
        PageScanned.Builder message = PageScanned.newBuilder().setCoveredTo(bytes(page.coveredTo()));
        page.records().forEach(record -> message.addRecords(AntiEntropyCodec.message(record)));
        return message.build();
    }

    static PeerReply.PageScanned reply(PageScanned message) {
        return new PeerReply.PageScanned(
                AntiEntropyCodec.records(message.getRecordsList()), AntiEntropyCodec.hash(message.getCoveredTo()));
    }

    static SlotsScanned message(PeerReply.SlotsScanned scanned) {
        SlotsScanned.Builder message = SlotsScanned.newBuilder();
        for (PeerReply.RangeAnswer answer : scanned.ranges()) {
            RangeScanned.Builder range = RangeScanned.newBuilder();
            if (answer instanceof PeerReply.PageScanned page) {
                range.setPage(message(page));
            } else if (answer instanceof PeerReply.Refused refused) {
                range.setRefused(PeerCodec.refusal(refused.refusal()));
            }
            message.addRanges(range);
        }
        return message.build();
    }

    static PeerReply reply(SlotsScanned message) {
        return new PeerReply.SlotsScanned(
                message.getRangesList().stream().map(ScanCodec::answer).toList());
    }

    private static PeerReply.RangeAnswer answer(RangeScanned range) {
        return switch (range.getOutcomeCase()) {
            case PAGE -> reply(range.getPage());
            case REFUSED -> new PeerReply.Refused(PeerCodec.refusal(range.getRefused()));
            case OUTCOME_NOT_SET -> PeerReply.NotReached.INSTANCE;
        };
    }

    private static ByteString bytes(KeyHash hash) {
        return ProtoValues.wrap(hash.toBytes());
    }
}
