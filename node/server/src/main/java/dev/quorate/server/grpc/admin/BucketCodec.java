package dev.quorate.server.grpc.admin;

import com.google.protobuf.Duration;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Mode;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketIndexes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.proto.admin.v1.BlindWrites;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.ReadRepair;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.kv.KvCodec;
import dev.quorate.server.zstd.ZstdDictionary;
import java.util.List;
import java.util.Objects;

/** Buckets in the administration API. Decoders throw {@link IllegalArgumentException} with a message for the operator. */
final class BucketCodec {
    private BucketCodec() {}

    /** @param replicas of the ring */
    static Bucket created(dev.quorate.proto.admin.v1.Bucket message, int replicas) {
        int n = message.getN() == 0 ? replicas : message.getN();
        BucketType type = type(message.getType());
        // A write in a bucket of the type latest finds only the earlier writes that owners hold (rules.md T3).
        boolean strictWrites = type == BucketType.LATEST || type == BucketType.LINEARIZABLE;
        Bucket defaults = new Bucket(
                message.getName(),
                // Replaced by the next free one if the request has none.
                message.getId() == 0 ? 1 : message.getId(),
                n,
                n / 2 + 1,
                n / 2 + 1,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                strictWrites ? Mode.STRICT : Mode.SLOPPY,
                Bucket.Repair.ASYNC,
                dictionary(message),
                0,
                seconds("longest_life", message.getLongestLife()),
                type,
                message.getFirstVersion(),
                0,
                false,
                ChangeFeed.OFF,
                ProtoValues.copyOf(message.getSeparator()),
                BucketIndexes.of(message.getIndexesList().stream()
                        .map(IndexMessages::definition)
                        .toList()));
        return changed(defaults, message.getSettings());
    }

    static Bucket changed(Bucket bucket, BucketSettings settings) {
        return new Bucket(
                bucket.name(),
                bucket.id(),
                bucket.n(),
                settings.hasR() ? settings.getR() : bucket.r(),
                settings.hasW() ? settings.getW() : bucket.w(),
                switch (settings.getBlindWrites()) {
                    case BLIND_WRITES_UNSPECIFIED -> bucket.blindWrites();
                    case BLIND_WRITES_OVERWRITE_SEEN -> Bucket.BlindWrites.OVERWRITE_SEEN;
                    case BLIND_WRITES_SIBLING -> Bucket.BlindWrites.SIBLING;
                    case BLIND_WRITES_REJECT -> Bucket.BlindWrites.REJECT;
                    case UNRECOGNIZED -> throw unknown("blind_writes");
                },
                mode(settings.getReadMode(), bucket.readMode()),
                mode(settings.getWriteMode(), bucket.writeMode()),
                switch (settings.getReadRepair()) {
                    case READ_REPAIR_UNSPECIFIED -> bucket.readRepair();
                    case READ_REPAIR_ASYNC -> Bucket.Repair.ASYNC;
                    case READ_REPAIR_BLOCKING -> Bucket.Repair.BLOCKING;
                    case UNRECOGNIZED -> throw unknown("read_repair");
                },
                bucket.dictionary(),
                settings.hasExpireAfter()
                        ? seconds("expire_after", settings.getExpireAfter())
                        : bucket.expireAfterSeconds(),
                bucket.longestLifeSeconds(),
                bucket.type(),
                bucket.firstVersion(),
                bucket.shareGroup(),
                settings.hasLocal() ? settings.getLocal() : bucket.local(),
                settings.hasChanges() ? ChangeFeed.of(seconds("changes", settings.getChanges())) : bucket.feed(),
                bucket.separator(),
                bucket.indexes());
    }

    /** @param builds see {@link IndexMessages#message} */
    static dev.quorate.proto.admin.v1.Bucket message(Bucket bucket, List<BuildProgress> builds) {
        BucketSettings.Builder settings = BucketSettings.newBuilder()
                .setR(bucket.r())
                .setW(bucket.w())
                .setReadMode(dev.quorate.proto.kv.v1.Mode.valueOf("MODE_" + bucket.readMode()))
                .setWriteMode(dev.quorate.proto.kv.v1.Mode.valueOf("MODE_" + bucket.writeMode()))
                .setBlindWrites(BlindWrites.valueOf("BLIND_WRITES_" + bucket.blindWrites()))
                .setReadRepair(ReadRepair.valueOf("READ_REPAIR_" + bucket.readRepair()));
        if (bucket.expireAfterSeconds() != 0) {
            settings.setExpireAfter(Duration.newBuilder().setSeconds(bucket.expireAfterSeconds()));
        }
        if (bucket.feed().isSet()) {
            settings.setChanges(Duration.newBuilder().setSeconds(bucket.feed().retentionSeconds()));
        }
        if (bucket.local()) {
            settings.setLocal(true);
        }
        var message = dev.quorate.proto.admin.v1.Bucket.newBuilder()
                .setName(bucket.name())
                .setId(bucket.id())
                .setN(bucket.n())
                .setSettings(settings)
                .setType(KvCodec.type(bucket))
                .setFirstVersion(bucket.firstVersion())
                .setSeparator(ProtoValues.wrap(bucket.separator()))
                .setCompressed(bucket.compresses());
        if (bucket.longestLifeSeconds() != 0) {
            message.setLongestLife(Duration.newBuilder().setSeconds(bucket.longestLifeSeconds()));
        }
        bucket.indexes().all().forEach(index -> message.addIndexes(IndexMessages.message(index, builds)));
        return message.build();
    }

    static BucketType type(dev.quorate.proto.kv.v1.BucketType type) {
        return switch (type) {
            case BUCKET_TYPE_UNSPECIFIED, BUCKET_TYPE_SIBLINGS -> BucketType.SIBLINGS;
            case BUCKET_TYPE_LATEST -> BucketType.LATEST;
            case BUCKET_TYPE_LINEARIZABLE -> BucketType.LINEARIZABLE;
            case BUCKET_TYPE_COUNTER -> BucketType.COUNTER;
            case BUCKET_TYPE_SET -> BucketType.SET;
            case UNRECOGNIZED -> throw unknown("type");
        };
    }

    static dev.quorate.proto.admin.v1.Bucket withDictionary(Bucket bucket, List<BuildProgress> builds) {
        return message(bucket, builds).toBuilder()
                .setDictionary(ProtoValues.wrap(bucket.dictionary()))
                .build();
    }

    private static Bytes dictionary(dev.quorate.proto.admin.v1.Bucket message) {
        try {
            return message.getDictionary().isEmpty()
                    ? Bytes.EMPTY
                    : ZstdDictionary.checked(ProtoValues.copyOf(message.getDictionary()));
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException("dictionary: " + unusable.getMessage(), unusable);
        }
    }

    private static Mode mode(dev.quorate.proto.kv.v1.Mode mode, Mode otherwise) {
        if (mode == dev.quorate.proto.kv.v1.Mode.UNRECOGNIZED) {
            throw unknown("a mode");
        }
        return Objects.requireNonNullElse(KvCodec.mode(mode), otherwise);
    }

    /** Rounded up. */
    private static int seconds(String field, Duration life) {
        Check.argument(
                life.getSeconds() >= 0 && life.getNanos() >= 0 && life.getSeconds() <= Bucket.MAX_LIFE_SECONDS,
                "%s must be 0 to 3650 days, not %s s",
                field,
                life.getSeconds());
        return (int) life.getSeconds() + Integer.signum(life.getNanos());
    }

    static IllegalArgumentException unknown(String field) {
        return new IllegalArgumentException(field + " has a value that this release does not know");
    }
}
