package dev.quorate.benchmarks.faults;

import com.google.protobuf.ByteString;
import dev.quorate.benchmarks.load.ClientAccess;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryClient;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** One key with many large siblings, and gets of it. Answers are counted but not decoded, to keep the load on the nodes and not on the generator. */
final class BigAnswers implements Target {
    private static final String KEY = "with-many-siblings";
    private static final int ATTEMPTS = 100;
    private static final long PAUSE_MILLIS = 50;

    static final GetRequest GET =
            GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).build();

    /** The answer's length in place of the answer. */
    static final MethodDescriptor<GetRequest, Integer> UNREAD = KvServiceGrpc.getGetMethod().toBuilder(
                    KvServiceGrpc.getGetMethod().getRequestMarshaller(), new Length())
            .build();

    private final UnaryClient client;

    BigAnswers(ClientAccess nodes, Duration timeout) {
        client = nodes.unary(timeout);
    }

    /** Writes the key. All values have the same context, so that none replaces another. */
    static void write(ClientAccess nodes, int siblings, int valueSize) throws InterruptedException {
        ManagedChannel channel = nodes.channel(nodes.addresses().get(0)).build();
        try {
            KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel);
            ByteString context = put(kv, 0, ByteString.EMPTY);
            for (int i = 0; i < siblings; i++) {
                put(kv, valueSize, context);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static ByteString put(KvServiceGrpc.KvServiceBlockingStub kv, int size, ByteString context)
            throws InterruptedException {
        PutRequest request = PutRequest.newBuilder()
                .setKey(GET.getKey())
                .setValue(ByteString.copyFrom(new byte[size]))
                .setContext(context)
                .build();
        for (int attempt = 1; ; attempt++) {
            try {
                return kv.withDeadlineAfter(10, TimeUnit.SECONDS).put(request).getContext();
            } catch (StatusRuntimeException failed) {
                // Only after a refusal, which wrote nothing: after any other failure, a retry could add a second
                // sibling.
                if (attempt == ATTEMPTS || failed.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                    throw failed;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        client.call(UNREAD, GET, length -> null, completion);
    }

    @Override
    public void close() {
        client.close();
    }

    private static final class Length implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer value) {
            throw new IllegalStateException("answers are not sent from here");
        }

        @Override
        public Integer parse(InputStream answer) {
            try {
                return answer.available();
            } catch (IOException broken) {
                throw Status.INTERNAL.withCause(broken).asRuntimeException();
            }
        }
    }
}
