package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Translates between the messages of the client API and core's requests and answers. Core checks the values. */
public final class KvCodec {
    /** The end of the year 9999. */
    private static final long LAST_TIMESTAMP_SECONDS = 253_402_300_799L;

    private KvCodec() {}

    static Result<ClientGet> get(GetRequest request) {
        return get(
                request.getBucket(),
                request.getKey(),
                request.getOptions(),
                ProtoValues.duration(request.hasTouch(), request.getTouch()));
    }

    /** One key of many. */
    static Result<ClientGet> get(String bucket, ByteString key, ReadOptions options) {
        return get(bucket, key, options, null);
    }

    private static Result<ClientGet> get(String bucket, ByteString key, ReadOptions options, @Nullable Duration touch) {
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistency());
        if (consistency == null) {
            return Result.failed(unknownConsistency(options.getConsistencyValue()));
        }
        if (options.getMode() == Mode.UNRECOGNIZED) {
            return Result.failed(unknownMode(options.getModeValue()));
        }
        return Result.of(new ClientGet(
                bucketName(bucket),
                ProtoValues.copyOf(key),
                consistency,
                count(options.hasR(), options.getR()),
                count(options.hasPr(), options.getPr()),
                mode(options.getMode()),
                touch,
                options.getBlockingRepair()));
    }

    static Result<ClientScan> scan(ScanRequest request) {
        ReadOptions options = request.getOptions();
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistency());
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
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistency());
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
                consistency,
                count(options.hasR(), options.getR()),
                count(options.hasPr(), options.getPr()),
                options.getBlockingRepair()));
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
                Duration.ofSeconds(Math.min(wait.getSeconds(), Integer.MAX_VALUE), wait.getNanos())));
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

    static ScanResponse scanResponse(ClientScan.ScanAnswer answer) {
        ScanResponse.Builder response =
                ScanResponse.newBuilder().setNextPageToken(ProtoValues.wrap(answer.nextPageToken()));
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        return response.build();
    }

    static QueryResponse queryResponse(ClientQuery.QueryAnswer answer) {
        QueryResponse.Builder response =
                QueryResponse.newBuilder().setResumeAfter(ProtoValues.wrap(answer.resumeAfter()));
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        return response.build();
    }

    static ChangesResponse changesResponse(ClientChanges.ChangesAnswer answer) {
        ChangesResponse.Builder response = ChangesResponse.newBuilder()
                .setCursor(ProtoValues.wrap(answer.cursor()))
                .setComplete(answer.complete())
                .setCaughtUp(answer.caughtUp());
        answer.keys().forEach(key -> response.addEntries(entry(key)));
        answer.missing().forEach(node -> response.addMissingNodes(node.toString()));
        return response.build();
    }

    private static ScanResponse.Entry entry(ClientScan.ScannedKey key) {
        ScanResponse.Entry.Builder entry = ScanResponse.Entry.newBuilder()
                .setBucket(key.bucket())
                .setKey(ProtoValues.wrap(key.key()))
                .setContext(ProtoValues.wrap(key.contextToken()))
                .setPartial(key.partial());
        key.siblings().forEach(sibling -> entry.addSiblings(sibling(sibling, key.version())));
        return entry.build();
    }

    static Result<ClientWrite> put(PutRequest request) {
        return write(
                request.getBucket(),
                request.getKey(),
                ProtoValues.copyOf(request.getValue()),
                null,
                request.getContext(),
                request.getOptions());
    }

    static Result<ClientWrite> delete(DeleteRequest request) {
        return write(request.getBucket(), request.getKey(), null, null, request.getContext(), request.getOptions());
    }

    static Result<ClientWrite> increment(IncrementRequest request) {
        Mutation increment = new Mutation.Increment(request.getAmount(), request.getEnsureExpiry());
        return write(
                request.getBucket(), request.getKey(), Bytes.EMPTY, increment, ByteString.EMPTY, request.getOptions());
    }

    static Result<ClientWrite> updateSet(UpdateSetRequest request) {
        Mutation update = new Mutation.SetUpdate(
                ProtoValues.copies(request.getAddList()),
                ProtoValues.copies(request.getRemoveList()),
                request.getAddExpireTimesList().stream()
                        .map(time -> ExpiryTimes.secondsOf(millisOf(time)))
                        .toList());
        return write(
                request.getBucket(), request.getKey(), Bytes.EMPTY, update, ByteString.EMPTY, request.getOptions());
    }

    private static Result<ClientWrite> write(
            String bucket,
            ByteString key,
            @Nullable Bytes value,
            @Nullable Mutation mutation,
            ByteString context,
            WriteOptions options) {
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistency());
        if (consistency == null) {
            return Result.failed(unknownConsistency(options.getConsistencyValue()));
        }
        if (options.getMode() == Mode.UNRECOGNIZED) {
            return Result.failed(unknownMode(options.getModeValue()));
        }
        if (options.hasExpireTime() && options.hasKeptExpiry()) {
            return Result.failed(StatusMapping.invalidField(
                    "expire_time", "it cannot be combined with kept_expiry: leave out one of them"));
        }
        return Result.of(new ClientWrite(
                bucketName(bucket),
                ProtoValues.copyOf(key),
                value,
                ProtoValues.copyOf(context),
                consistency,
                count(options.hasW(), options.getW()),
                count(options.hasPw(), options.getPw()),
                options.getReturnSiblings(),
                options.getIfAbsent(),
                ProtoValues.copyOf(options.getRequestId()),
                // Unsigned on the wire; which of two billion attempts it is decides nothing.
                options.getAttempt() < 0 ? Integer.MAX_VALUE : options.getAttempt(),
                mode(options.getMode()),
                options.getIfCurrent(),
                ProtoValues.duration(options.hasExpireAfter(), options.getExpireAfter()),
                options.getCarried(),
                mutation,
                fixedExpiry(options),
                options.hasWindow()
                        ? new AttemptWindow(
                                options.getWindow().getAfterMillis(),
                                options.getWindow().getUntilMillis())
                        : null));
    }

    private static @Nullable FixedExpiry fixedExpiry(WriteOptions options) {
        if (options.hasExpireTime()) {
            return new FixedExpiry(millisOf(options.getExpireTime()), false);
        }
        if (!options.hasKeptExpiry()) {
            return null;
        }
        KeptExpiry kept = options.getKeptExpiry();
        return new FixedExpiry(kept.hasExpireTime() ? millisOf(kept.getExpireTime()) : ExpiryTimes.NEVER, true);
    }

    /** Rounded up. A time outside the range of the type stays far beyond every limit. */
    private static long millisOf(Timestamp time) {
        long seconds = Math.max(-LAST_TIMESTAMP_SECONDS, Math.min(time.getSeconds(), LAST_TIMESTAMP_SECONDS));
        return 1000 * seconds - Math.floorDiv(-(long) time.getNanos(), 1_000_000);
    }

    /**
     * A write that gRPC itself has repeated, perhaps at another node. An earlier attempt may have been applied, and later writes of others must stay. So a
     * value becomes a sibling, as in every later attempt. A delete is refused, because it would have no effect and report success.
     */
    static Result<ClientWrite> repeated(ClientWrite write) {
        if (write.value() == null && (write.contextToken().isEmpty() || write.carried())) {
            return Result.failed(StatusMapping.invalidField(
                    "context",
                    "missing in a delete that gRPC has repeated; an earlier attempt may have been applied,"
                            + " so read the key, and delete with the context of that answer"));
        }
        return Result.of(write.inLaterAttempt());
    }

    static GetResponse getResponse(ClientAnswer answer) {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(ReportMessages.of(answer.report()))
                .setWeakNotFound(answer.siblings().isEmpty() && !answer.report().strict())
                .setPartial(answer.partial());
        if (answer.timeMillis() != 0) {
            response.setTime(ProtoValues.timestamp(answer.timeMillis()));
        }
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static PutResponse putResponse(ClientAnswer answer) {
        PutResponse.Builder response = PutResponse.newBuilder()
                .setVersion(answer.version())
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(ReportMessages.of(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static DeleteResponse deleteResponse(ClientAnswer answer) {
        DeleteResponse.Builder response = DeleteResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(ReportMessages.of(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling, answer.version()));
        }
        return response.build();
    }

    static IncrementResponse incrementResponse(ClientAnswer answer) {
        IncrementResponse.Builder response = IncrementResponse.newBuilder()
                .setValue(answer.number())
                .setVersion(answer.version())
                .setReport(ReportMessages.of(answer.report()));
        if (answer.expiryMillis() != 0) {
            response.setExpireTime(ProtoValues.timestamp(answer.expiryMillis()));
        }
        if (answer.timeMillis() != 0) {
            response.setTime(ProtoValues.timestamp(answer.timeMillis()));
        }
        return response.build();
    }

    static UpdateSetResponse updateSetResponse(ClientAnswer answer) {
        return UpdateSetResponse.newBuilder()
                .setReport(ReportMessages.of(answer.report()))
                .build();
    }

    /** The type siblings is left unspecified, so that such a bucket has the same description in every release, and in its backups. */
    public static dev.quorate.proto.kv.v1.BucketType type(Bucket bucket) {
        return bucket.type() == BucketType.SIBLINGS
                ? dev.quorate.proto.kv.v1.BucketType.BUCKET_TYPE_UNSPECIFIED
                : dev.quorate.proto.kv.v1.BucketType.valueOf("BUCKET_TYPE_" + bucket.type());
    }

    public static Sibling sibling(dev.quorate.core.version.Sibling sibling) {
        return sibling(sibling, 0);
    }

    private static Sibling sibling(dev.quorate.core.version.Sibling sibling, long version) {
        long millis = HybridClock.millisOf(sibling.hybridTime());
        Sibling.Builder message = Sibling.newBuilder()
                .setVersion(version)
                .setVersionIdBytes(VersionIds.of(sibling.dot()))
                .setUpdateTime(ProtoValues.timestamp(millis));
        if (sibling.expires()) {
            message.setExpireTime(ProtoValues.timestamp(sibling.expiryMillis()));
        }
        return switch (sibling.kind()) {
            case VALUE -> message.setValue(ProtoValues.wrap(sibling.value())).build();
            case TOMBSTONE -> message.build();
            case COMPRESSED, REGISTER, COUNTER ->
                throw new IllegalArgumentException(sibling.dot() + " is still in its stored form");
        };
    }

    public static String bucketName(String written) {
        return written.isEmpty() ? Bucket.DEFAULT_NAME : written;
    }

    private static OptionalInt count(boolean present, int unsigned) {
        // A number beyond the signed range becomes the largest int, which core refuses as too large.
        return present ? OptionalInt.of(unsigned < 0 ? Integer.MAX_VALUE : unsigned) : OptionalInt.empty();
    }

    private static dev.quorate.core.operation.@Nullable Consistency consistency(Consistency level) {
        return switch (level) {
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

    private static Failure unknownMode(int number) {
        return StatusMapping.invalidField("options.mode", "unknown mode " + number);
    }

    private static Failure unknownConsistency(int number) {
        return StatusMapping.invalidField("options.consistency", "unknown level " + number);
    }
}
