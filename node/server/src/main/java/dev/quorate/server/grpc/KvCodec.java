package dev.quorate.server.grpc;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.Bucket;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Translates between the messages of the client API and core's requests and answers. Core checks the values. */
final class KvCodec {
    private KvCodec() {}

    static Result<ClientGet> get(GetRequest request) {
        return get(request.getBucket(), request.getKey(), request.getOptions());
    }

    /** One key of many. */
    static Result<ClientGet> get(String bucket, ByteString key, ReadOptions options) {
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
                mode(options.getMode())));
    }

    static Result<ClientWrite> put(PutRequest request) {
        return write(
                request.getBucket(),
                request.getKey(),
                ProtoValues.copyOf(request.getValue()),
                request.getContext(),
                request.getOptions());
    }

    static Result<ClientWrite> delete(DeleteRequest request) {
        return write(request.getBucket(), request.getKey(), null, request.getContext(), request.getOptions());
    }

    private static Result<ClientWrite> write(
            String bucket, ByteString key, @Nullable Bytes value, ByteString context, WriteOptions options) {
        dev.quorate.core.operation.Consistency consistency = consistency(options.getConsistency());
        if (consistency == null) {
            return Result.failed(unknownConsistency(options.getConsistencyValue()));
        }
        if (options.getMode() == Mode.UNRECOGNIZED) {
            return Result.failed(unknownMode(options.getModeValue()));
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
                mode(options.getMode())));
    }

    /**
     * A write that gRPC itself has repeated, perhaps at another node. An earlier attempt may have been applied, and later writes of others must stay. So a
     * value becomes a sibling, as in every later attempt. A delete is refused, because it would have no effect and report success.
     */
    static Result<ClientWrite> repeated(ClientWrite write) {
        if (write.value() == null && write.contextToken().isEmpty()) {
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
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling));
        }
        return response.build();
    }

    static PutResponse putResponse(ClientAnswer answer) {
        PutResponse.Builder response = PutResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(ReportMessages.of(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling));
        }
        return response.build();
    }

    static DeleteResponse deleteResponse(ClientAnswer answer) {
        DeleteResponse.Builder response = DeleteResponse.newBuilder()
                .setContext(ProtoValues.wrap(answer.contextToken()))
                .setReport(ReportMessages.of(answer.report()));
        for (dev.quorate.core.version.Sibling sibling : answer.siblings()) {
            response.addSiblings(sibling(sibling));
        }
        return response.build();
    }

    static Sibling sibling(dev.quorate.core.version.Sibling sibling) {
        long millis = HybridClock.millisOf(sibling.hybridTime());
        Sibling.Builder message = Sibling.newBuilder()
                .setVersionId(sibling.dot().toString())
                .setUpdateTime(ProtoValues.timestamp(millis));
        return switch (sibling.kind()) {
            case VALUE -> message.setValue(ProtoValues.wrap(sibling.value())).build();
            case TOMBSTONE -> message.build();
            case COMPRESSED -> throw new IllegalArgumentException(sibling.dot() + " is still compressed");
        };
    }

    static String bucketName(String written) {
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
    private static dev.quorate.core.operation.@Nullable Mode mode(Mode mode) {
        return switch (mode) {
            case MODE_UNSPECIFIED, UNRECOGNIZED -> null;
            case MODE_STRICT -> dev.quorate.core.operation.Mode.STRICT;
            case MODE_SLOPPY -> dev.quorate.core.operation.Mode.SLOPPY;
        };
    }

    private static Failure unknownMode(int number) {
        return StatusMapping.invalidField("options.mode", "unknown mode " + number);
    }

    private static Failure unknownConsistency(int number) {
        return StatusMapping.invalidField("options.consistency", "unknown level " + number);
    }
}
