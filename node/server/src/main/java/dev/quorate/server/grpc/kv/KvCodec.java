package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.WireMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Translates the requests for pages, and the values that all requests of the client API share. Core checks the values. A request about one key is a
 * {@link KeyRequest}, and {@link AnswerLayouts} has the answers.
 */
public final class KvCodec {
    private KvCodec() {}

    static Result<ClientScan> scan(ScanRequest request) {
        ReadOptions options = request.getOptions();
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistencyValue());
        if (consistency == null) {
            return Result.failed(unknownConsistency(options.getConsistencyValue()));
        }
        if (request.getAllBuckets() && !request.getBucket().isEmpty()) {
            return Result.failed(StatusMapping.invalidField("bucket", "it must be empty with all_buckets"));
        }
        KeyHash first = hash(request.getFirstHash(), KeyHash.LOWEST);
        KeyHash last = hash(request.getLastHash(), KeyHash.HIGHEST);
        if (first == null || last == null) {
            return invalidHash(first == null ? "first_hash" : "last_hash");
        }
        ClientScan.Detail values =
                request.getLatestOnly() ? ClientScan.Detail.LATEST_VALUE : ClientScan.Detail.ALL_VALUES;
        return Result.of(new ClientScan(
                request.getAllBuckets() ? null : bucketName(request.getBucket()),
                ProtoValues.copyOf(request.getPrefix()),
                request.getKeysOnly() ? ClientScan.Detail.KEY : values,
                first,
                last,
                count(true, request.getPageSize()).orElseThrow(),
                ProtoValues.copyOf(request.getPageToken()),
                consistency,
                count(options.hasR(), options.getR()),
                request.getKnowsGroups()));
    }

    /** A query is always strict, so that a client may pass the options of its gets, whatever their mode is. */
    static Result<ClientQuery> query(QueryRequest request) {
        ReadOptions options = request.getOptions();
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistencyValue());
        if (consistency == null) {
            return Result.failed(unknownConsistency(options.getConsistencyValue()));
        }
        return Result.of(new ClientQuery(
                bucketName(request.getBucket()),
                ProtoValues.copyOf(request.getPrefix()),
                ProtoValues.copyOf(request.getStart()),
                ProtoValues.copyOf(request.getEnd()),
                request.getReverse(),
                ProtoValues.copyOf(request.getAfter()),
                count(true, request.getLimit()).orElseThrow(),
                request.getKeysOnly(),
                request.getCountOnly(),
                consistency,
                count(options.hasR(), options.getR()),
                count(options.hasPr(), options.getPr()),
                options.getBlockingRepair()));
    }

    static Result<ClientIndexQuery> queryIndex(QueryIndexRequest request) {
        QueryIndexRequest.Position after = request.getAfter();
        return Result.of(new ClientIndexQuery(
                bucketName(request.getBucket()),
                request.getIndex(),
                ProtoValues.copies(request.getEqualList()),
                new ClientIndexQuery.FieldRange(
                        request.hasStart() ? ProtoValues.copyOf(request.getStart()) : null,
                        request.getStartExclusive(),
                        request.hasEnd() ? ProtoValues.copyOf(request.getEnd()) : null,
                        request.getEndInclusive(),
                        ProtoValues.copyOf(request.getPrefix())),
                request.getReverse(),
                count(true, request.getLimit()).orElseThrow(),
                request.getKeysOnly(),
                request.getCountOnly(),
                ProtoValues.copyOf(request.getPageToken()),
                request.hasAfter()
                        ? new ClientIndexQuery.IndexPosition(
                                ProtoValues.copyOf(after.getKey()), ProtoValues.copyOf(after.getValue()))
                        : null));
    }

    static Result<ClientChanges> changes(ChangesRequest request) {
        KeyHash first = hash(request.getFirstHash(), KeyHash.LOWEST);
        KeyHash last = hash(request.getLastHash(), KeyHash.HIGHEST);
        if (first == null || last == null) {
            return invalidHash(first == null ? "first_hash" : "last_hash");
        }
        var wait = request.getWait();
        if (wait.getSeconds() < 0 || wait.getNanos() < 0) {
            return Result.failed(StatusMapping.invalidField("wait", "it must not be negative"));
        }
        return Result.of(new ClientChanges(
                bucketName(request.getBucket()),
                ProtoValues.copyOf(request.getPrefix()),
                first,
                last,
                ProtoValues.copyOf(request.getCursor()),
                Duration.ofSeconds(Math.min(wait.getSeconds(), Integer.MAX_VALUE), wait.getNanos()),
                request.getWithLocks()));
    }

    private static <A> Result<A> invalidHash(String field) {
        return Result.failed(StatusMapping.invalidField(field, "it must be empty or have 16 bytes"));
    }

    private static @Nullable KeyHash hash(ByteString bytes, KeyHash ifEmpty) {
        if (bytes.isEmpty()) {
            return ifEmpty;
        }
        return bytes.size() == KeyHash.LENGTH ? KeyHash.fromBytes(ProtoValues.copyOf(bytes)) : null;
    }

    /**
     * A write that gRPC itself has repeated, perhaps at another node. An earlier attempt may have been applied, and later writes of others must stay. So a
     * value becomes a sibling: gRPC neither numbers its attempts as the owners need it, nor renews the call's age. A delete is refused, because it would
     * have no effect and report success.
     */
    static Result<ClientWrite> repeated(ClientWrite write) {
        if (write.value() == null && (write.contextToken().isEmpty() || write.carried())) {
            return Result.failed(StatusMapping.invalidField(
                    "context",
                    "missing in a delete that gRPC has repeated; an earlier attempt may have been applied,"
                            + " so read the key, and delete with the context of that answer"));
        }
        return Result.of(write.inLaterAttempt().withCallAge(0));
    }

    /** Whether the write has its whole effect also if the only attempt that is applied is {@link #repeated}. */
    static boolean survivesRepetition(ClientWrite write, BucketType type) {
        boolean hasContext = !write.contextToken().isEmpty() && !write.carried();
        return switch (type) {
            case SIBLINGS -> hasContext && !write.ifAbsent() && !write.ifCurrent();
            case LATEST, SET -> hasContext || write.value() != null;
            // The owners of a linearizable key cannot tell a repetition that finds another version, or none, from one
            // whose first attempt was applied.
            case LINEARIZABLE, COUNTER -> false;
        };
    }

    /** The type siblings is left unspecified, so that such a bucket has the same description in every release, and in its backups. */
    public static dev.quorate.proto.kv.v1.BucketType type(Bucket bucket) {
        return bucket.type() == BucketType.SIBLINGS
                ? dev.quorate.proto.kv.v1.BucketType.BUCKET_TYPE_UNSPECIFIED
                : dev.quorate.proto.kv.v1.BucketType.valueOf("BUCKET_TYPE_" + bucket.type());
    }

    /** For a generated message that shows siblings as clients get them. */
    public static Sibling sibling(dev.quorate.core.version.Sibling sibling) {
        try {
            return Sibling.parseFrom(WireMessage.of(sibling, (out, value) -> AnswerLayouts.sibling(out, value, 0))
                    .toByteArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public static String bucketName(String written) {
        return written.isEmpty() ? Bucket.DEFAULT_NAME : written;
    }

    static OptionalInt count(boolean present, int unsigned) {
        // A number beyond the signed range becomes the largest int, which core refuses as too large.
        return present ? OptionalInt.of(unsigned < 0 ? Integer.MAX_VALUE : unsigned) : OptionalInt.empty();
    }

    /** Null for an unknown number. */
    static dev.quorate.core.operation.@Nullable Consistency consistency(int number) {
        return switch (Objects.requireNonNullElse(Consistency.forNumber(number), Consistency.UNRECOGNIZED)) {
            case CONSISTENCY_UNSPECIFIED -> dev.quorate.core.operation.Consistency.DEFAULT;
            case CONSISTENCY_ONE -> dev.quorate.core.operation.Consistency.ONE;
            case CONSISTENCY_QUORUM -> dev.quorate.core.operation.Consistency.QUORUM;
            case CONSISTENCY_ALL -> dev.quorate.core.operation.Consistency.ALL;
            case CONSISTENCY_LOCAL_QUORUM -> dev.quorate.core.operation.Consistency.LOCAL_QUORUM;
            case UNRECOGNIZED -> null;
        };
    }

    /** Null leaves it to the bucket. */
    public static dev.quorate.core.model.@Nullable Mode mode(Mode mode) {
        return switch (mode) {
            case MODE_UNSPECIFIED, UNRECOGNIZED -> null;
            case MODE_STRICT -> dev.quorate.core.model.Mode.STRICT;
            case MODE_SLOPPY -> dev.quorate.core.model.Mode.SLOPPY;
        };
    }

    static Failure unknownMode(int number) {
        return StatusMapping.invalidField("options.mode", "unknown mode " + number);
    }

    static Failure unknownConsistency(int number) {
        return StatusMapping.invalidField("options.consistency", "unknown level " + number);
    }
}
