package dev.quorate.cli.connect;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.sdk.transport.NodeTime;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends a batch of operations as the only message of a Pipeline stream. That is faster than MultiGet and MultiWrite, of which a node runs 64 operations at a
 * time, and answers each in a message of its own.
 */
public final class Pipelined {
    private Pipelined() {}

    /** @param outcomes gets each as it arrives; its id is the index of its read */
    public static void read(Stubs stubs, List<GetRequest> reads, NodeTime time, Consumer<Outcome> outcomes) {
        run(
                stubs,
                reads.stream().map(read -> Operation.newBuilder().setGet(read)).toList(),
                time,
                outcomes);
    }

    /** @param outcomes gets each as it arrives; its id is the index of its write */
    public static void write(
            Stubs stubs, List<MultiWriteRequest.Write> writes, NodeTime time, Consumer<Outcome> outcomes) {
        run(stubs, writes.stream().map(Pipelined::operation).toList(), time, outcomes);
    }

    private static Operation.Builder operation(MultiWriteRequest.Write write) {
        Operation.Builder operation = Operation.newBuilder();
        return switch (write.getOpCase()) {
            case PUT -> operation.setPut(write.getPut());
            case DELETE -> operation.setDelete(write.getDelete());
            case INCREMENT -> operation.setIncrement(write.getIncrement());
            case UPDATE_SET -> operation.setUpdateSet(write.getUpdateSet());
            case OP_NOT_SET -> throw new IllegalArgumentException("the write has no operation");
        };
    }

    private static void run(
            Stubs stubs, List<Operation.Builder> operations, NodeTime time, Consumer<Outcome> outcomes) {
        Duration timeout = Durations.fromMillis(stubs.deadline().timeRemaining(TimeUnit.MILLISECONDS));
        PipelineRequest.Builder request = PipelineRequest.newBuilder();
        operations.forEach(operation -> request.addOperations(
                operation.setId(request.getOperationsCount()).setTimeout(timeout)));
        Iterator<PipelineResponse> responses = ClientCalls.blockingServerStreamingCall(
                stubs.channel(),
                KvServiceGrpc.getPipelineMethod(),
                CallOptions.DEFAULT.withDeadline(stubs.deadline()),
                request.build());
        int answered = 0;
        try {
            while (responses.hasNext()) {
                PipelineResponse message = responses.next();
                time.told(message.getTimeMillis(), message.getLeadMillis(), System.nanoTime());
                List<Outcome> arrived = message.getOutcomesList();
                answered += arrived.size();
                arrived.forEach(outcomes);
            }
        } catch (StatusRuntimeException ended) {
            // A node that stops answers the whole message, and then ends with NODE_DRAINING. Another node must not get
            // these writes again.
            if (answered < operations.size()) {
                throw ended;
            }
        }
    }
}
