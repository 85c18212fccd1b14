package dev.quorate.integration.sdk;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import dev.quorate.integration.sdk.Relay.Fault;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream through a {@link RelayPort}. It observes the node's side, and applies the faults in both directions.
 *
 * <p>Unless the node's own shares pass, the client meets no faults but the planned ones. While the node owes an answer, the stream gives signs of life, and
 * it answers pings itself, so that the node looks neither silent nor late. And it asks the node again for what a starved node refuses.
 */
final class RelayStream implements StreamObserver<PipelineResponse> {
    /** A task may wait for a stream that a test holds up. In the common pool, it would also hold up the ends of processes. */
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        return thread;
    });

    private static final Executor LATE = CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS, THREADS);
    private static final Executor SOON = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, THREADS);

    private static final long MAX_QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Nothing was written after these. */
    static final Set<String> OF_A_STARVED_NODE = Set.of("OVERLOADED", "NOT_ENOUGH_REPLICAS_ALIVE");

    private final Relay relay;
    private final RelayPort port;
    private final boolean passesShares;
    private final Map<Long, Open> open = new HashMap<>();
    private @Nullable StreamObserver<PipelineRequest> node;
    private boolean signIsDue;
    private @Nullable StreamObserver<PipelineResponse> client;

    /** The fields that each message repeats, as the node has sent them last. Null until its greeting. */
    private @Nullable PipelineResponse standing;

    private long standingSinceNanos;
    private long sentAtNanos = System.nanoTime();

    /** Completed when the last message has gone, so that none overtakes a delayed one. */
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(true);

    /** An operation as it has gone to the node, and what becomes of its answer. */
    private record Open(PipelineRequest.Operation operation, Fault fault) {}

    RelayStream(Relay relay, RelayPort port, StreamObserver<PipelineResponse> client) {
        this.relay = relay;
        this.port = port;
        this.client = client;
        this.passesShares = relay.passesShares();
    }

    /** Returns the observer of the client's side. */
    synchronized StreamObserver<PipelineRequest> leadingTo(StreamObserver<PipelineRequest> onward) {
        node = onward;
        return new StreamObserver<>() {
            @Override
            public void onNext(PipelineRequest request) {
                passed(request).ifPresent(RelayStream.this::toNode);
            }

            @Override
            public void onError(Throwable thrown) {
                forgetNode();
                onward.onError(thrown);
            }

            @Override
            public void onCompleted() {
                forgetNode();
                onward.onCompleted();
            }
        };
    }

    private synchronized void toNode(PipelineRequest request) {
        if (node != null) {
            node.onNext(request);
        }
    }

    private synchronized void forgetNode() {
        node = null;
    }

    /** Returns what reaches the node. If no operation is left, that is nothing: the node would take an empty message for a ping. */
    private Optional<PipelineRequest> passed(PipelineRequest request) {
        if (request.getOperationsCount() == 0) {
            relay.pinged();
            if (passesShares) {
                return Optional.of(request);
            }
            pong();
            return Optional.empty();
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
                case HANG -> {
                    port.withhold(operation);
                    port.suffer(Fault.FREEZE);
                }
                case STRAND -> {
                    port.withhold(operation);
                    end();
                }
                case LIMP -> port.announce(0);
                default -> {
                    PipelineRequest.Operation changed = fault.isRace() ? asSibling(operation) : operation;
                    expect(changed, fault);
                    onward.addOperations(changed);
                }
            }
        }
        return onward.getOperationsCount() == 0 ? Optional.empty() : Optional.of(onward.build());
    }

    private synchronized void refuse(PipelineRequest.Operation operation) {
        var refused =
                PipelineResponse.Outcome.newBuilder().setId(operation.getId()).setError(relay.refusal());
        send((standing == null ? PipelineResponse.newBuilder() : repeated(standing)).addOutcomes(refused));
    }

    private synchronized void expect(PipelineRequest.Operation operation, Fault fault) {
        // These begin at once, so that a ping that follows the operation is late too.
        boolean delays = fault == Fault.SLOW || fault == Fault.HOLD;
        if (delays) {
            port.suffer(fault);
        }
        open.put(operation.getId(), new Open(operation, delays ? Fault.NONE : fault));
        if (!signIsDue && !passesShares) {
            signIsDue = true;
            SOON.execute(this::giveSignOfLife);
        }
    }

    private synchronized void giveSignOfLife() {
        boolean freezes = open.values().stream().anyMatch(each -> each.fault() == Fault.FREEZE);
        signIsDue = !open.isEmpty() && !freezes && client != null && node != null && port.lasting() == Fault.NONE;
        if (signIsDue) {
            pushShare();
            SOON.execute(this::giveSignOfLife);
        }
    }

    /** Returns whether the operation goes to the node again, in place of this answer. */
    private boolean asksAgain(PipelineResponse.Outcome outcome) {
        ErrorInfo refusal = errorOf(outcome.getError());
        if (refusal.containsMetadata("needed_millis")) {
            // Only the client can give it another window.
            Open missed = open.get(outcome.getId());
            if (missed.fault() == Fault.NONE) {
                relay.missedWindow(missed.operation());
            }
            return false;
        }
        if (passesShares || !OF_A_STARVED_NODE.contains(refusal.getReason())) {
            return false;
        }
        PipelineRequest again = PipelineRequest.newBuilder()
                .addOperations(open.get(outcome.getId()).operation())
                .build();
        SOON.execute(() -> toNode(again));
        return true;
    }

    static ErrorInfo errorOf(com.google.rpc.Status refusal) {
        try {
            for (Any detail : refusal.getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    return detail.unpack(ErrorInfo.class);
                }
            }
            return ErrorInfo.getDefaultInstance();
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** A later attempt without a request id replaces nothing. */
    private static PipelineRequest.Operation asSibling(PipelineRequest.Operation put) {
        PipelineRequest.Operation.Builder changed = put.toBuilder();
        changed.getPutBuilder()
                .getOptionsBuilder()
                .clearIfAbsent()
                .clearRequestId()
                .clearCallAgeMillis()
                .setAttempt(2);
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

    /** The node's time goes on between its messages. */
    private PipelineResponse.Builder repeated(PipelineResponse fields) {
        long passedMillis = fields.getTimeMillis() == 0 ? 0 : (System.nanoTime() - standingSinceNanos) / 1_000_000;
        return fields.toBuilder()
                .setTimeMillis(fields.getTimeMillis() + passedMillis)
                .setLeadMillis(Math.max(0, fields.getLeadMillis() - passedMillis));
    }

    /** On a slow line, an unanswered operation counts as a backlog, so that a starved node causes no second attempt. */
    private synchronized void pong() {
        if (standing != null) {
            send(repeated(standing)
                    .setPong(true)
                    .setBacklog(relay.hasLine() && (!open.isEmpty() || port.hasOpenTransactions())));
        }
    }

    /** The node sees only whole messages through the relay, which therefore gives the signs of life for their parts. */
    synchronized void partArrived() {
        if (System.nanoTime() - sentAtNanos >= MAX_QUIET_NANOS) {
            pushShare();
        }
    }

    synchronized void pushShare() {
        if (standing != null) {
            send(repeated(standing));
        }
    }

    @Override
    public synchronized void onNext(PipelineResponse response) {
        standingSinceNanos = System.nanoTime();
        standing = response.toBuilder()
                .clearGreeting()
                .clearOutcomes()
                .clearPong()
                .clearBacklog()
                .build();
        PipelineResponse.Builder changed = response.toBuilder()
                .clearOutcomes()
                .addAllOutcomes(response.getOutcomesList().stream()
                        .filter(outcome -> !asksAgain(outcome))
                        .toList());
        if (response.hasGreeting()) {
            rewrite(changed.getGreetingBuilder());
        } else if (response.getOutcomesCount() == 0 && !response.getPong() && !passesShares) {
            // It announces only the node's own share.
            return;
        }
        for (PipelineResponse.Outcome.Builder outcome : changed.getOutcomesBuilderList()) {
            Open ended = open.remove(outcome.getId());
            relay.answered(port.nodeId(), ended.operation(), outcome.build());
            Fault fault = ended.fault();
            if (fault.isRace()) {
                reportRace(fault, outcome);
            } else if (fault == Fault.EMPTY) {
                if (outcome.hasQuery()) {
                    outcome.setQuery(relay.emptied(outcome.getQuery()));
                }
            } else if (fault == Fault.MASK) {
                outcome.setError(relay.refusal());
            } else if (fault != Fault.NONE) {
                relay.losesAnAnswer();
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
        sentAtNanos = System.nanoTime();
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
