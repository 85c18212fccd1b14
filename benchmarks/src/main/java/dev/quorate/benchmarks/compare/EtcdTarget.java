package dev.quorate.benchmarks.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryClient;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** etcd, through its gRPC API, whose reads are linearizable by default. It needs only a few fields of etcd's messages, and names them by number. */
public final class EtcdTarget implements Target {
    private static final int REQUEST_KEY = 1;
    private static final int REQUEST_VALUE = 2;
    static final int RESPONSE_PAIRS = 2;

    private static final int TXN_SUCCESS = 2;
    private static final int OPERATION_PUT = 2;
    private static final MethodDescriptor<Empty, Empty> TXN = method("Txn");
    static final MethodDescriptor<Empty, Empty> RANGE = method("Range");
    private static final MethodDescriptor<Empty, Empty> PUT = method("Put");
    private static final MethodDescriptor<Empty, Empty> DELETE_RANGE = method("DeleteRange");

    private final UnaryClient client;
    private final UnaryOperator<byte[]> values;

    public EtcdTarget(List<String> addresses, Duration timeout, UnaryOperator<byte[]> values) {
        this.client = new UnaryClient(addresses, timeout);
        this.values = values;
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        UnknownFieldSet.Builder request = UnknownFieldSet.newBuilder().addField(REQUEST_KEY, field(key));
        switch (operation) {
            case GET ->
                client.call(
                        RANGE,
                        message(request),
                        answer -> answer.getUnknownFields().hasField(RESPONSE_PAIRS) ? null : "MISSING",
                        completion);
            case PUT ->
                client.call(
                        PUT,
                        message(request.addField(REQUEST_VALUE, field(values.apply(key)))),
                        answer -> null,
                        completion);
            case DELETE -> client.call(DELETE_RANGE, message(request), answer -> null, completion);
        }
    }

    /** Puts these keys in one transaction. */
    public void putAll(List<byte[]> keys, Completion completion) {
        UnknownFieldSet.Field.Builder operations = UnknownFieldSet.Field.newBuilder();
        for (byte[] key : keys) {
            Empty put = message(UnknownFieldSet.newBuilder()
                    .addField(REQUEST_KEY, field(key))
                    .addField(REQUEST_VALUE, field(values.apply(key))));
            operations.addLengthDelimited(
                    message(UnknownFieldSet.newBuilder().addField(OPERATION_PUT, field(put.toByteArray())))
                            .toByteString());
        }
        client.call(
                TXN,
                message(UnknownFieldSet.newBuilder().addField(TXN_SUCCESS, operations.build())),
                answer -> null,
                completion);
    }

    UnaryClient client() {
        return client;
    }

    static UnknownFieldSet.Field field(byte[] bytes) {
        return UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(bytes))
                .build();
    }

    static Empty message(UnknownFieldSet.Builder fields) {
        return Empty.newBuilder().setUnknownFields(fields.build()).build();
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        return method(MethodDescriptor.MethodType.UNARY, "KV/" + name);
    }

    static MethodDescriptor<Empty, Empty> method(MethodDescriptor.MethodType type, String serviceAndName) {
        MethodDescriptor.Marshaller<Empty> anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(anyMessage, anyMessage)
                .setType(type)
                .setFullMethodName("etcdserverpb." + serviceAndName)
                .build();
    }

    @Override
    public void close() {
        client.close();
    }
}
