package dev.quorate.simulation.workload;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Carries the calls of one client to nodes, and their answers back. A call takes time, and ends at its deadline at the latest. */
final class ClientChannel {
    /** The result of one call, as its client sees it. */
    sealed interface Reply {
        record Answered(Result<ClientAnswer> result) implements Reply {}

        /** No connection: nothing was sent. */
        record NotSent() implements Reply {}

        /** The connection broke, or the deadline passed. */
        record Lost() implements Reply {}

        /** Notes it as the end of an attempt of that call. */
        default void end(RegisterCall call, long nowNanos) {
            if (this instanceof Answered answered) {
                call.ended(answered.result(), nowNanos);
            } else if (this instanceof NotSent) {
                call.ended(Result.failed(Failure.of(Failure.Kind.NODE_STARTING)), nowNanos);
            } else {
                call.lost();
            }
        }
    }

    /** A call in progress. */
    private static final class Call {
        private final Consumer<Reply> waiter;
        private @Nullable SimProcess process;
        private boolean over;

        Call(Consumer<Reply> waiter) {
            this.waiter = waiter;
        }
    }

    /** Stands for a pong, whose content no client reads. */
    private static final Result<ClientAnswer> PONG = Result.failed(Failure.of(Failure.Kind.REQUEST_INVALID));

    private final SimWorld world;
    private final int lane;
    private final SimRandom random;
    private final List<Call> calls = new ArrayList<>();

    ClientChannel(Fleet fleet, int client) {
        this.world = fleet.world();
        this.lane = SimWorld.CLIENT_LANES + client;
        this.random = world.random("client", client);
        fleet.clusters().forEach(cluster -> cluster.onCrash(this::crashed));
    }

    void after(long delayNanos, Runnable task) {
        world.after(delayNanos, lane, SimWorld.EventKind.CLIENT, task);
    }

    void afterBackoff(Runnable retry) {
        after(random.between(1_000_000, 30_000_000), retry);
    }

    /** Adds a fact to the trace of the run. */
    void note(long fact) {
        world.note(lane, fact);
    }

    /** Sends one call to a node, and its answer back. */
    void call(
            SimCluster cluster,
            int node,
            long timeoutNanos,
            Function<SimProcess, CompletionStage<Result<ClientAnswer>>> request,
            boolean isWrite,
            Consumer<Reply> waiter) {
        Call call = new Call(waiter);
        calls.add(call);
        after(timeoutNanos + cluster.setup().latencyNanos() * 2, () -> end(call, new Reply.Lost()));
        world.after(latency(cluster), node, SimWorld.EventKind.CLIENT, () -> {
            SimProcess process = cluster.process(node);
            if (call.over || !cluster.hearsClients(node)) {
                return;
            }
            if (process == null) {
                after(latency(cluster), () -> end(call, new Reply.NotSent()));
                return;
            }
            call.process = process;
            process.loop(lane)
                    .run(() -> request.apply(process).whenComplete((result, failure) -> {
                        if (failure != null) {
                            world.defect(new IllegalStateException(
                                    "an operation of a client failed exceptionally", failure));
                            return;
                        }
                        answer(cluster, call, process, result, isWrite);
                    }));
        });
    }

    /** Sends a write, which a node refuses if it has waited there through a long pause. */
    void write(SimCluster cluster, int node, Key key, ClientWrite write, Duration timeout, Consumer<Reply> waiter) {
        long sentNanos = world.now();
        call(
                cluster,
                node,
                timeout.toNanos(),
                process -> process.refusesLateWrite(key, world.now() - sentNanos, timeout)
                        ? CompletableFuture.completedStage(SdkFailures.OVERLOADED)
                        : process.router().write(write, timeout),
                true,
                waiter);
    }

    /** The loop of the client's connection answers a ping. {@code ended} learns whether the pong has come. */
    void ping(SimCluster cluster, int node, long timeoutNanos, Standstills standstills, Consumer<Boolean> ended) {
        call(
                cluster,
                node,
                timeoutNanos,
                process -> {
                    CompletableFuture<Result<ClientAnswer>> pong = new CompletableFuture<>();
                    standstills.of(process).whenPongIsDue(() -> pong.complete(PONG));
                    return pong;
                },
                false,
                reply -> ended.accept(reply instanceof Reply.Answered));
    }

    /** The shard at which the client's connection ends; null if no message can come from there now. */
    @Nullable
    Shard shardAt(SimCluster cluster, int node) {
        SimProcess process = cluster.process(node);
        if (process == null || process.loop(lane).paused() || !cluster.reachesClients(node)) {
            return null;
        }
        return process.core().shards().get(process.loop(lane).index());
    }

    private void answer(
            SimCluster cluster, Call call, SimProcess process, Result<ClientAnswer> result, boolean isWrite) {
        boolean acknowledgesWrite = isWrite && result instanceof Result.Answered;
        if (cluster.diesBeforeAnswering(process, acknowledgesWrite) || !cluster.reachesClients(process.machine())) {
            return;
        }
        after(latency(cluster), () -> end(call, new Reply.Answered(result)));
    }

    private long latency(SimCluster cluster) {
        return (long) (cluster.setup().latencyNanos() * (0.3 + random.nextDouble()));
    }

    private void end(Call call, Reply reply) {
        if (!call.over) {
            call.over = true;
            calls.remove(call);
            call.waiter.accept(reply);
        }
    }

    private void crashed(SimProcess process) {
        for (Call call : List.copyOf(calls)) {
            if (call.process == process) {
                after(random.between(100_000, 20_000_000), () -> end(call, new Reply.Lost()));
            }
        }
    }
}
