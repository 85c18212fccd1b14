package dev.quorate.integration;

import dev.quorate.integration.Relay.Fault;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The port of a {@link Relay} for one node. */
final class RelayPort implements AutoCloseable {
    private static final Executor LATE = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final Relay relay;
    private final ManagedChannel node;
    private final Server server;

    /** The last fault that outlasts its stream. */
    private volatile Fault lasting = Fault.NONE;

    RelayPort(String nodeAddress, Relay relay) {
        this.relay = relay;
        this.node = Grpc.newChannelBuilder(nodeAddress, InsecureChannelCredentials.create())
                .proxyDetector(target -> null)
                .build();
        try {
            this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new Topologies())
                    .addService(new Pipelines())
                    .build()
                    .start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
        node.shutdownNow();
    }

    /** A later attempt whose first one the node does not know replaces nothing. */
    private static PipelineRequest.Operation asSibling(PipelineRequest.Operation put) {
        PipelineRequest.Operation.Builder changed = put.toBuilder();
        changed.getPutBuilder().getOptionsBuilder().clearIfAbsent().setAttempt(2);
        return changed.build();
    }

    private static void reportRace(Fault fault, PipelineResponse.Outcome.Builder outcome) {
        if (outcome.hasPut()) {
            var report = outcome.getPutBuilder().getReportBuilder().setContested(fault == Fault.CONTESTED);
            if (fault == Fault.MINORITY) {
                report.setPrimaries(1)
                        .setFallbacks(report.getAcknowledgements() - 1)
                        .setStrict(false);
            }
        }
    }

    private final class Topologies extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> client) {
            try {
                client.onNext(relay.rewritten(
                        TopologyServiceGrpc.newBlockingStub(node).getTopology(request)));
                client.onCompleted();
            } catch (StatusRuntimeException failed) {
                client.onError(failed);
            }
        }
    }

    private final class Pipelines extends KvServiceGrpc.KvServiceImplBase {
        /** A page counts as a read. Of the faults, it knows REFUSE, DIE and FREEZE. */
        @Override
        public void changes(ChangesRequest request, StreamObserver<ChangesResponse> client) {
            ((ServerCallStreamObserver<ChangesResponse>) client).setOnCancelHandler(() -> {});
            Fault fault = relay.faultOf(
                    RelayPort.this,
                    PipelineRequest.Operation.newBuilder()
                            .setGet(GetRequest.getDefaultInstance())
                            .build());
            if (fault == Fault.DIE || fault == Fault.FREEZE) {
                lasting = fault;
            }
            if (fault == Fault.REFUSE) {
                client.onError(StatusProto.toStatusException(relay.refusal()));
            } else if (lasting == Fault.DIE) {
                client.onError(Status.UNAVAILABLE.asException());
            } else if (lasting != Fault.FREEZE) {
                KvServiceGrpc.newStub(node).changes(request, client);
            }
        }

        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> client) {
            relay.opened();
            // Without a handler, an answer to a client that has gone would throw.
            ((ServerCallStreamObserver<PipelineResponse>) client).setOnCancelHandler(() -> {});
            Answers answers = new Answers(client);
            StreamObserver<PipelineRequest> onward = KvServiceGrpc.newStub(node).pipeline(answers);
            return new StreamObserver<>() {
                @Override
                public void onNext(PipelineRequest request) {
                    onward.onNext(answers.passed(request));
                }

                @Override
                public void onError(Throwable thrown) {
                    onward.onError(thrown);
                }

                @Override
                public void onCompleted() {
                    onward.onCompleted();
                }
            };
        }
    }

    /** The node's side of one stream. */
    private final class Answers implements StreamObserver<PipelineResponse> {
        private final Map<Long, Fault> faults = new HashMap<>();
        private @Nullable StreamObserver<PipelineResponse> client;
        private String nodeId = "";

        Answers(StreamObserver<PipelineResponse> client) {
            this.client = client;
        }

        /** Returns the operations that reach the node. */
        synchronized PipelineRequest passed(PipelineRequest request) {
            PipelineRequest.Builder onward = PipelineRequest.newBuilder();
            for (PipelineRequest.Operation operation : request.getOperationsList()) {
                Fault fault = relay.faultOf(RelayPort.this, operation);
                if (fault == Fault.STRANGER) {
                    lasting = fault;
                    end();
                } else if (fault == Fault.END) {
                    end(StatusProto.toStatusException(relay.refusal()));
                } else if (fault == Fault.REFUSE) {
                    var refused = PipelineResponse.Outcome.newBuilder()
                            .setId(operation.getId())
                            .setError(relay.refusal());
                    send(PipelineResponse.newBuilder().addOutcomes(refused).build());
                } else {
                    faults.put(operation.getId(), fault);
                    onward.addOperations(fault.isRace() ? asSibling(operation) : operation);
                }
            }
            return onward.build();
        }

        @Override
        public synchronized void onNext(PipelineResponse response) {
            PipelineResponse.Builder changed = response.toBuilder();
            if (response.hasGreeting()) {
                nodeId = response.getGreeting().getNode();
                // All streams through this port end at one loop of the node.
                changed.getGreetingBuilder().clearLoops().clearLoop();
                changed.getGreetingBuilder()
                        .setEpoch(relay.shownEpoch(response.getGreeting().getEpoch()));
                switch (lasting) {
                    case RESTART ->
                        changed.getGreetingBuilder()
                                .setBoot(response.getGreeting().getBoot() + 1);
                    case STRANGER -> changed.getGreetingBuilder().setClusterId("another");
                    case DIE -> end();
                    default -> {}
                }
            }
            for (PipelineResponse.Outcome.Builder outcome : changed.getOutcomesBuilderList()) {
                relay.answered(nodeId, outcome.build());
                Fault fault = Objects.requireNonNull(faults.remove(outcome.getId()));
                if (fault.isRace()) {
                    reportRace(fault, outcome);
                } else if (fault == Fault.MASK) {
                    outcome.setError(relay.refusal());
                } else if (fault != Fault.NONE) {
                    lasting = fault;
                    if (fault != Fault.FREEZE && fault != Fault.SLOW) {
                        end();
                    }
                }
            }
            if (lasting == Fault.SLOW) {
                LATE.execute(() -> send(changed.build()));
            } else {
                send(changed.build());
            }
        }

        private synchronized void send(PipelineResponse response) {
            if (client != null && lasting != Fault.FREEZE) {
                client.onNext(response);
            }
        }

        private void end() {
            end(Status.UNAVAILABLE.asException());
        }

        private synchronized void end(Exception why) {
            if (client != null) {
                client.onError(why);
                client = null;
            }
        }

        @Override
        public void onError(Throwable thrown) {
            end();
        }

        @Override
        public void onCompleted() {
            end();
        }
    }
}
