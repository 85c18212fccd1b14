package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.version.Tally;
import dev.quorate.proto.peer.v1.Collect;
import dev.quorate.proto.peer.v1.CounterCut;
import dev.quorate.proto.peer.v1.FloorWatched;
import dev.quorate.proto.peer.v1.KeyDigests;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.RaiseFloor;
import dev.quorate.proto.peer.v1.SpansVouched;
import dev.quorate.proto.peer.v1.Vouch;
import dev.quorate.proto.peer.v1.VouchForSpans;
import dev.quorate.proto.peer.v1.VouchMoment;
import dev.quorate.proto.peer.v1.Vouched;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The messages of collections between nodes. Decoders throw as those of {@link PeerCodec} do. */
final class LifecycleCodec {
    private LifecycleCodec() {}

    static void put(PeerRequest.OfCollection step, PeerOperation.Builder operation) {
        if (step instanceof PeerRequest.Vouch vouch) {
            operation.setVouch(Vouch.newBuilder()
                    .setKeys(withCuts(vouch.keys()))
                    .addAllSince(
                            vouch.since().stream().map(LifecycleCodec::message).toList()));
        } else if (step instanceof PeerRequest.VouchForSpans spans) {
            operation.setVouchForSpans(message(spans));
        } else if (step instanceof PeerRequest.Collect collect) {
            operation.setCollect(Collect.newBuilder().setKeys(withCuts(collect.keys())));
        } else if (step instanceof PeerRequest.RaiseFloor raise) {
            operation.setRaiseFloor(RaiseFloor.newBuilder().setAbove(raise.above()));
        }
    }

    static PeerRequest request(Vouch message) {
        return new PeerRequest.Vouch(
                keys(message.getKeys()),
                message.getSinceList().stream().map(LifecycleCodec::moment).toList());
    }

    /** Most spans have the same moment, which is sent once. */
    private static VouchForSpans message(PeerRequest.VouchForSpans request) {
        VouchForSpans.Builder message = VouchForSpans.newBuilder();
        Map<Testimony.Moment, Integer> numbers = new LinkedHashMap<>();
        for (PeerRequest.SpanAsked span : request.spans()) {
            Testimony.Moment since = span.since();
            message.addFirstLeaves(span.firstLeaf())
                    .addFurtherLeaves(span.lastLeaf() - span.firstLeaf())
                    .addSince(since == null ? 0 : numbers.computeIfAbsent(since, first -> numbers.size() + 1));
        }
        numbers.keySet().forEach(moment -> message.addMoments(message(moment)));
        return message.build();
    }

    static PeerRequest request(VouchForSpans message) {
        int count = message.getFirstLeavesCount();
        Check.argument(
                count > 0
                        && count <= PeerRequest.VouchForSpans.MAX_SPANS
                        && message.getFurtherLeavesCount() == count
                        && message.getSinceCount() == count,
                "%s spans with %s lengths and %s moments",
                count,
                message.getFurtherLeavesCount(),
                message.getSinceCount());
        int shift = LeafSums.DEPTH - ShardRange.MAX_BITS;
        List<PeerRequest.SpanAsked> spans = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int first = message.getFirstLeaves(i);
            int last = first + message.getFurtherLeaves(i);
            int since = message.getSince(i);
            Check.argument(
                    first >= 0 && first <= last && last < LeafSums.LEAVES && (first >> shift) == (last >> shift),
                    "the leaves %s to %s are not of one range",
                    first,
                    last);
            Check.argument(
                    since >= 0 && since <= message.getMomentsCount(),
                    "moment %s of %s",
                    since,
                    message.getMomentsCount());
            Testimony.Moment moment = since == 0 ? null : moment(message.getMoments(since - 1));
            spans.add(new PeerRequest.SpanAsked(first, last, moment));
        }
        return new PeerRequest.VouchForSpans(spans);
    }

    static PeerRequest request(Collect message) {
        return new PeerRequest.Collect(keys(message.getKeys()));
    }

    private static KeyDigests withCuts(List<KeyDigest> keys) {
        KeyDigests.Builder message = AntiEntropyCodec.message(keys).toBuilder();
        for (int i = 0; i < keys.size(); i++) {
            Tally.Cut cut = keys.get(i).cut();
            if (cut != null) {
                message.putCuts(
                        i,
                        CounterCut.newBuilder()
                                .setCluster(cut.cluster())
                                .setEpoch(cut.epoch())
                                .build());
            }
        }
        return message.build();
    }

    private static List<KeyDigest> keys(KeyDigests message) {
        List<KeyDigest> keys = new ArrayList<>(AntiEntropyCodec.digests(message.getHashes(), message.getDigestsList()));
        message.getCutsMap().forEach((position, cut) -> {
            Check.argument(
                    position >= 0 && position < keys.size() && cut.getCluster() >= 0 && cut.getEpoch() > 0,
                    "an invalid cut at position %s of %s keys",
                    position,
                    keys.size());
            KeyDigest key = keys.get(position);
            keys.set(
                    position, new KeyDigest(key.hash(), key.digest(), new Tally.Cut(cut.getCluster(), cut.getEpoch())));
        });
        Check.argument(
                keys.stream()
                                .map(key -> key.hash().slot(ShardRange.MAX_BITS))
                                .distinct()
                                .count()
                        == 1,
                "%s keys that are not of one range",
                keys.size());
        return keys;
    }

    /** Returns false if the reply is none of these. */
    static boolean put(PeerReply reply, PeerAnswer.Builder answer) {
        if (reply instanceof PeerReply.Vouched vouched) {
            Vouched.Builder message = Vouched.newBuilder()
                    .setFloor(vouched.floor())
                    .setAdmitted(vouched.admitted())
                    .addAllLinks(vouched.links());
            vouched.testimonies()
                    .forEach(testimony -> message.addTestimoniesBuilder()
                            .setMoment(message(testimony.moment()))
                            .setHolding(ByteString.copyFrom(testimony.holding().toByteArray()))
                            .setObjecting(
                                    ByteString.copyFrom(testimony.objecting().toByteArray())));
            answer.setVouched(message);
        } else if (reply instanceof PeerReply.SpansVouched vouched) {
            SpansVouched.Builder message = SpansVouched.newBuilder();
            vouched.shards()
                    .forEach(shard -> message.addShardsBuilder()
                            .setMoment(message(shard.moment()))
                            .setFloor(shard.floor())
                            .setPositions(ByteString.copyFrom(shard.positions().toByteArray())));
            answer.setSpansVouched(message);
        } else if (reply instanceof PeerReply.FloorWatched watched) {
            answer.setFloorWatched(
                    FloorWatched.newBuilder().setAbove(watched.above()).setFloor(watched.floor()));
        } else {
            return false;
        }
        return true;
    }

    static PeerReply reply(Vouched message) {
        List<Testimony> testimonies = message.getTestimoniesList().stream()
                .map(each -> new Testimony(
                        moment(each.getMoment()),
                        BitSet.valueOf(each.getHolding().toByteArray()),
                        BitSet.valueOf(each.getObjecting().toByteArray())))
                .toList();
        Check.argument(!testimonies.isEmpty(), "an answer of no member");
        return new PeerReply.Vouched(
                testimonies, message.getFloor(), message.getAdmitted(), List.copyOf(message.getLinksList()));
    }

    static PeerReply reply(SpansVouched message) {
        return new PeerReply.SpansVouched(message.getShardsList().stream()
                .map(shard -> new PeerReply.EmptySpans(
                        moment(shard.getMoment()),
                        shard.getFloor(),
                        BitSet.valueOf(shard.getPositions().toByteArray())))
                .toList());
    }

    private static VouchMoment message(Testimony.Moment moment) {
        return VouchMoment.newBuilder()
                .setNode(moment.node().number())
                .setBoot(moment.boot())
                .setRemovals(moment.removals())
                .build();
    }

    private static Testimony.Moment moment(VouchMoment message) {
        return new Testimony.Moment(new NodeId(message.getNode()), message.getBoot(), message.getRemovals());
    }
}
