package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A {@link GetRequest} on the wire, or the bucket and options of many. */
final class GetFields extends KeyRequest {
    private int consistency;
    private OptionalInt r = OptionalInt.empty();
    private OptionalInt pr = OptionalInt.empty();
    private int mode;
    private boolean blockingRepair;
    private @Nullable TimeFields touch;

    @Override
    KeyCall kind() {
        return KeyCall.GET;
    }

    @Override
    boolean isRetry() {
        return false;
    }

    @Override
    void mergeField(FieldReader in) throws IOException {
        switch (in.field()) {
            case GetRequest.BUCKET_FIELD_NUMBER | DELIMITED -> bucket = in.string();
            case GetRequest.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
            case GetRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> mergeOptions(in);
            case GetRequest.TOUCH_FIELD_NUMBER | DELIMITED -> touch = TimeFields.merged(in, touch);
            default -> in.skip();
        }
    }

    void mergeOptions(FieldReader in) throws IOException {
        int outer = in.enter();
        while (in.next()) {
            switch (in.field()) {
                case ReadOptions.CONSISTENCY_FIELD_NUMBER | VARINT -> consistency = in.int32();
                case ReadOptions.R_FIELD_NUMBER | VARINT -> r = KvCodec.count(true, in.int32());
                case ReadOptions.PR_FIELD_NUMBER | VARINT -> pr = KvCodec.count(true, in.int32());
                case ReadOptions.MODE_FIELD_NUMBER | VARINT -> mode = in.int32();
                case ReadOptions.BLOCKING_REPAIR_FIELD_NUMBER | VARINT -> blockingRepair = in.bool();
                default -> in.skip();
            }
        }
        in.leave(outer);
    }

    Result<ClientGet> decoded() {
        return decodedFor(key);
    }

    /** For one key of many. */
    Result<ClientGet> decodedFor(Bytes wanted) {
        Consistency level = KvCodec.consistency(consistency);
        if (level == null) {
            return Result.failed(KvCodec.unknownConsistency(consistency));
        }
        Mode known = Mode.forNumber(mode);
        if (known == null) {
            return Result.failed(KvCodec.unknownMode(mode));
        }
        return Result.of(new ClientGet(
                KvCodec.bucketName(bucket),
                wanted,
                level,
                r,
                pr,
                KvCodec.mode(known),
                touch == null ? null : touch.duration(),
                blockingRepair));
    }
}
