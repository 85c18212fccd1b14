package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;

import dev.quorate.core.model.Bytes;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;

/**
 * A {@link MultiGetRequest} on the wire.
 *
 * @param shared the bucket and the options
 * @param size in bytes
 */
record MultiGetFields(GetFields shared, CountedList<Bytes> keys, int size) {
    static MultiGetFields read(FieldReader in) throws IOException {
        MultiGetFields request =
                new MultiGetFields(new GetFields(), new CountedList<>(KvGrpcService.MAX_MULTI), in.remainingBytes());
        while (in.next()) {
            switch (in.field()) {
                case MultiGetRequest.BUCKET_FIELD_NUMBER | DELIMITED -> request.shared.bucket = in.string();
                case MultiGetRequest.KEYS_FIELD_NUMBER | DELIMITED -> request.keys.add(in.bytes());
                case MultiGetRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> request.shared.mergeOptions(in);
                default -> in.skip();
            }
        }
        return request;
    }
}
