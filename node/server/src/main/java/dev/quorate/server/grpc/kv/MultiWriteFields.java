package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;

import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import java.util.Optional;

/**
 * A {@link MultiWriteRequest} on the wire.
 *
 * @param writes each is empty if it is of no known kind
 * @param size in bytes
 */
record MultiWriteFields(CountedList<Optional<KeyRequest>> writes, int size) {
    static MultiWriteFields read(FieldReader in) throws IOException {
        MultiWriteFields request =
                new MultiWriteFields(new CountedList<>(KvGrpcService.MAX_MULTI), in.remainingBytes());
        while (in.next()) {
            switch (in.field()) {
                case MultiWriteRequest.WRITES_FIELD_NUMBER | DELIMITED ->
                    request.writes.add(in.message(MultiWriteFields::write));
                default -> in.skip();
            }
        }
        return request;
    }

    private static Optional<KeyRequest> write(FieldReader in) throws IOException {
        KeyRequest write = null;
        while (in.next()) {
            switch (in.field()) {
                case Write.PUT_FIELD_NUMBER | DELIMITED -> write = KeyRequest.merged(in, KeyCall.PUT, write);
                case Write.DELETE_FIELD_NUMBER | DELIMITED -> write = KeyRequest.merged(in, KeyCall.DELETE, write);
                case Write.INCREMENT_FIELD_NUMBER | DELIMITED ->
                    write = KeyRequest.merged(in, KeyCall.INCREMENT, write);
                case Write.UPDATE_SET_FIELD_NUMBER | DELIMITED ->
                    write = KeyRequest.merged(in, KeyCall.UPDATE_SET, write);
                default -> in.skip();
            }
        }
        return Optional.ofNullable(write);
    }
}
