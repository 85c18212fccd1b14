package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.ChangeCursor.LogPosition;
import dev.quorate.proto.peer.v1.ChangePage;
import dev.quorate.proto.peer.v1.ChangesListed;
import dev.quorate.proto.peer.v1.WakeUp;
import dev.quorate.server.grpc.ProtoValues;

/** The messages of change feeds between nodes. Decoders throw as those of {@link PeerCodec} do. */
final class ChangePageCodec {
    private ChangePageCodec() {}

    static ChangePage message(PeerRequest.ChangePage request) {
        return pageWith(request.filter())
                .setSinceRing(request.sinceRing())
                .setLogId(request.position().logId())
                .setStamp(request.position().stamp())
                .setHorizonSeconds(request.horizonSeconds())
                .setMaxKeys(request.maxKeys())
                .setAsksForWakeUp(request.asksForWakeUp())
                .build();
    }

    static WakeUp message(PeerRequest.WakeUp request) {
        return WakeUp.newBuilder()
                .setFilter(pageWith(request.filter()))
                .setStamp(request.stamp())
                .build();
    }

    static PeerRequest request(WakeUp message) {
        return new PeerRequest.WakeUp(filterOf(message.getFilter()), message.getStamp());
    }

    private static ChangePage.Builder pageWith(ChangeFilter filter) {
        return ChangePage.newBuilder()
                .setBucket(filter.bucketId())
                .setPrefix(ProtoValues.wrap(filter.prefix()))
                .setFirst(ProtoValues.wrap(filter.first().toBytes()))
                .setLast(ProtoValues.wrap(filter.last().toBytes()))
                .setWithLocks(filter.withLocks());
    }

    private static ChangeFilter filterOf(ChangePage message) {
        return new ChangeFilter(
                message.getBucket(),
                ProtoValues.copyOf(message.getPrefix()),
                AntiEntropyCodec.hash(message.getFirst()),
                AntiEntropyCodec.hash(message.getLast()),
                message.getWithLocks());
    }

    static PeerRequest request(ChangePage message) {
        Check.argument(
                message.getMaxKeys() > 0 && message.getMaxKeys() <= ClientScan.MAX_PAGE_SIZE,
                "a page of %s keys",
                message.getMaxKeys());
        return new PeerRequest.ChangePage(
                filterOf(message),
                message.getSinceRing(),
                position(message.getLogId(), message.getStamp()),
                PeerCodec.notNegative(message.getHorizonSeconds()),
                message.getMaxKeys(),
                message.getAsksForWakeUp());
    }

    static ChangesListed message(PeerReply.ChangesListed page) {
        ChangesListed.Builder message = ChangesListed.newBuilder()
                .setLogId(page.coveredTo().logId())
                .setCoveredTo(page.coveredTo().stamp())
                .setAtEnd(page.atEnd())
                .setRing(page.ring())
                .setWallSeconds(page.wallSeconds())
                .setWillWake(page.willWake());
        for (ListedChange change : page.changes()) {
            ChangesListed.Change.Builder entry = ChangesListed.Change.newBuilder()
                    .setStamp(change.stamp())
                    .setKey(PeerCodec.key(change.key()))
                    .setAsOwner(change.asOwner());
            if (change.object() != null) {
                entry.setObject(ProtoValues.wrap(change.object().encoded()));
            }
            message.addChanges(entry);
        }
        return message.build();
    }

    static PeerReply reply(ChangesListed message) {
        return new PeerReply.ChangesListed(
                message.getChangesList().stream().map(ChangePageCodec::change).toList(),
                position(message.getLogId(), message.getCoveredTo()),
                message.getAtEnd(),
                message.getRing(),
                PeerCodec.notNegative(message.getWallSeconds()),
                message.getWillWake());
    }

    private static ListedChange change(ChangesListed.Change message) {
        return new ListedChange(
                message.getStamp(),
                PeerCodec.key(message.getKey()),
                message.hasObject() ? PeerCodec.object(message.getObject()) : null,
                message.getAsOwner());
    }

    private static LogPosition position(long logId, long stamp) {
        Check.argument(stamp >= 0, "a stamp of %s", stamp);
        return new LogPosition(logId, stamp);
    }
}
