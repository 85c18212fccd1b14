package dev.quorate.integration.sdk;

import dev.quorate.integration.sdk.Relay.Fault;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One stream through a {@link RelayPort}. It observes the node's side, and applies the faults in both directions. */
final class RelayStream implements StreamObserver<PipelineResponse> {
    private static final Executor LATE = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS);

    private final Relay relay;
    private final RelayPort port;
    private final boolean passesPings;
    private final boolean passesShares;
    private final Map<Long, Fault> faults = new HashMap<>();
    private @Nullable StreamObserver<PipelineResponse> client;

    /** The fields that each message repeats, as the node has sent them last. Null until its greeting. */
    private @Nullable PipelineResponse standing;

    /** Completed when the last message has gone, so that none overtakes a delayed one. */
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(true);

    RelayStream(Relay relay, RelayPort port, StreamObserver<PipelineResponse> client) {
        this.relay = relay;
        this.port = port;
        this.client = client;
        this.passesPings = relay.passesPings();
        this.passesShares = relay.passesShares();
    }

    /** Returns what reaches the node. If no operation is left, that is nothing: the node would take an empty message for a ping. */
    Optional<PipelineRequest> passed(PipelineRequest request) {
        if (request.getOperationsCount() == 0) {
            relay.pinged();
            return Optional.of(request);
        }
        PipelineRequest.Builder onward = PipelineRequest.newBuilder();
        for (PipelineRequest.Operation operation : request.getOperationsList()) {
            Fault fault = relay.faultOf(port, operation);
            switch (fault) {
                case STRANGER -> {
                    port.suffer(fault);
                    end();
                }
                case END -> end(StatusProto.toStatusException(relay.refusal()));
                case REFUSE -> {
                    refuse(operation);
                    relay.refused();
                }
                case HANG -> port.suffer(Fault.FREEZE);
                case LIMP -> port.announce(0);
                default -> {
                    expect(operation, fault);
                    onward.addOperations(fault.isRace() ? asSibling(operation) : operation);
                }
            }
        }
        return onward.getOperationsCount() == 0 ? Optional.empty() : Optional.of(onward.build());
    }

    private synchronized void refuse(PipelineRequest.Operation operation) {
        var refused =
                PipelineResponse.Outcome.newBuilder().setId(operation.getId()).setError(relay.refusal());
        send((standing == null ? PipelineResponse.newBuilder() : standing.toBuilder()).addOutcomes(refused));
    }

    private synchronized void expect(PipelineRequest.Operation operation, Fault fault) {
        // These begin at once, so that a ping that follows the operation is late too.
        boolean delays = fault == Fault.SLOW || fault == Fault.HOLD;
        if (delays) {
            port.suffer(fault);
        }
        faults.put(operation.getId(), delays ? Fault.NONE : fault);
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

    synchronized void pushShare() {
        if (standing != null) {
            send(standing.toBuilder());
        }
    }

    @Override
    public synchronized void onNext(PipelineResponse response) {
        standing =
                response.toBuilder().clearGreeting().clearOutcomes().clearPong().build();
        PipelineResponse.Builder changed = response.toBuilder();
        if (response.hasGreeting()) {
            rewrite(changed.getGreetingBuilder());
        } else if (response.getOutcomesCount() == 0 && !response.getPong() && !passesShares) {
            // It announces only the node's own share.
            return;
        }
        for (PipelineResponse.Outcome.Builder outcome : changed.getOutcomesBuilderList()) {
            relay.answered(port.nodeId(), outcome.build());
            Fault fault = Objects.requireNonNull(faults.remove(outcome.getId()));
            if (fault.isRace()) {
                reportRace(fault, outcome);
            } else if (fault == Fault.MASK) {
                outcome.setError(relay.refusal());
            } else if (fault != Fault.NONE) {
                port.suffer(fault);
                if (fault != Fault.FREEZE) {
                    end();
                }
            }
        }
        send(changed);
    }

    private void rewrite(PipelineResponse.Greeting.Builder greeting) {
        port.greetedBy(greeting.getNode());
        // All streams through this port end at one loop of the node.
        greeting.clearLoops().clearLoop();
        greeting.setEpoch(relay.shownEpoch(greeting.getEpoch()));
        greeting.setPings(passesPings && greeting.getPings());
        switch (port.lasting()) {
            case RESTART -> greeting.setBoot(greeting.getBoot() + 1);
            case STRANGER -> greeting.setClusterId("another");
            case DIE -> end();
            default -> {}
        }
    }

    private synchronized void send(PipelineResponse.Builder response) {
        if (!passesShares) {
            int share = port.share();
            if (share == RelayPort.FULL_SHARE) {
                response.clearShare();
            } else {
                response.setShare(share);
            }
        }
        CompletableFuture<?> due = switch (port.lasting()) {
            case SLOW -> CompletableFuture.runAsync(() -> {}, LATE);
            case HOLD -> port.released().thenRunAsync(() -> {}, LATE);
            default -> CompletableFuture.completedFuture(true);
        };
        PipelineResponse message = response.build();
        sent = sent.runAfterBoth(due, () -> deliver(message));
    }

    private synchronized void deliver(PipelineResponse response) {
        if (client != null && port.lasting() != Fault.FREEZE) {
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
