package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Report;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.RecordedWrite;
import dev.quorate.simulation.check.RecordedWrite.Trait;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * One write with its retries. Like the SDK, it repeats a write with an unknown outcome with the same request id and
 * value, a higher attempt number and the age of the call. All attempts go to one cluster.
 */
final class RetriedWrite {
    /** How a write has ended for its client. */
    interface Listener {
        void acknowledged(SimClient.Token token, Report report);

        /** @param reason the last failure that a node answered; empty if none did */
        void gaveUp(String reason);
    }

    private final ClientChannel channel;
    private final SimCluster cluster;
    private final Situations situations;
    private final ClientOp operation;
    private final RecordedWrite.Request request;
    private final Bytes context;
    private final RecordedWrite recorded;
    private final Listener listener;
    private String lastFailure = "";

    RetriedWrite(
            Stage stage,
            ClientChannel channel,
            ClientOp operation,
            RecordedWrite.Request request,
            Bytes context,
            Listener listener) {
        this.channel = channel;
        this.cluster = stage.fleet().cluster(operation.writeIn());
        this.situations = stage.fleet().situations();
        this.operation = operation;
        this.request = request;
        this.context = context;
        this.recorded = new RecordedWrite(stage.checks(), cluster, request);
        this.listener = listener;
    }

    void attempt(int node) {
        ClientWrite write = message(recorded.attempt(node)).withCallAge(recorded.callAgeMillis());
        SimProcess asked = cluster.process(node);
        Duration timeout = Duration.ofNanos(operation.timeoutNanos());
        channel.write(cluster, node, request.key(), write, timeout, reply -> {
            if (reply instanceof ClientChannel.Reply.Answered received) {
                received.result()
                        .match(
                                answer -> {
                                    acknowledged(node, answer);
                                    return true;
                                },
                                failure -> {
                                    failed(failure, node, asked);
                                    return false;
                                });
            } else if (reply instanceof ClientChannel.Reply.NotSent) {
                refused(node);
            } else {
                unknown(node, asked);
            }
        });
    }

    private ClientWrite message(String value) {
        boolean local = request.has(Trait.LOCAL_QUORUM);
        return new ClientWrite(
                Bucket.DEFAULT_NAME,
                request.key().bytes(),
                request.has(Trait.DELETE) ? null : Bytes.utf8(value),
                context,
                local ? Consistency.LOCAL_QUORUM : Consistency.DEFAULT,
                local || cluster.leavesToBucket(request.w()) ? OptionalInt.empty() : OptionalInt.of(request.w()),
                OptionalInt.empty(),
                request.has(Trait.RETURNS_SIBLINGS),
                request.has(Trait.IF_ABSENT),
                Bytes.utf8(request.id()),
                recorded.attempts(),
                null,
                false,
                null,
                request.has(Trait.CARRIED),
                null,
                null);
    }

    private void acknowledged(int node, ClientAnswer answer) {
        RecordedWrite.Acknowledgement known = recorded.acknowledged(node, answer);
        if (known == null) {
            listener.gaveUp(lastFailure);
        } else {
            channel.note(4_000_037L + known.index());
            listener.acknowledged(new SimClient.Token(answer.contextToken(), known.seen()), answer.report());
        }
    }

    private void failed(Failure failure, int node, @Nullable SimProcess asked) {
        lastFailure = failure.toString();
        recorded.failed(failure);
        channel.note(6_000_017L + failure.kind().ordinal());
        if (!failure.kind().nothingWritten()) {
            unknown(node, asked);
        } else if (recorded.attempts() > 1) {
            // A retry that joined its first attempt gets that one's answer.
            giveUp(Situation.WRITE_UNKNOWN);
        } else if (failure.kind() == Failure.Kind.PRECONDITION_FAILED) {
            recorded.refused();
            giveUp(Situation.WRITE_REFUSED);
        } else {
            refused(node);
        }
    }

    /** Nothing was written, so another node can be asked. */
    private void refused(int node) {
        recorded.refused();
        if (mayRepeat()) {
            situations.happened(Situation.WRITE_REFUSED);
            again(node == operation.node() ? operation.otherNode() : operation.node());
        } else {
            giveUp(Situation.WRITE_REFUSED);
        }
    }

    /** The write may have been applied. */
    private void unknown(int node, @Nullable SimProcess asked) {
        SimProcess now = cluster.process(node);
        boolean sameBoot = asked != null && now != null && now.greetedBoot() == asked.greetedBoot();
        if (mayRepeat() && operation.retry() == ClientOp.Retry.SAME_BOOT && sameBoot) {
            again(node);
        } else if (mayRepeat() && operation.retry() == ClientOp.Retry.ANYWHERE) {
            situations.happened(Situation.RETRY_AT_ANOTHER_NODE);
            again(node + 1 + operation.pick() % Math.max(1, cluster.machineCount() - 1));
        } else {
            giveUp(Situation.WRITE_UNKNOWN);
        }
    }

    private boolean mayRepeat() {
        return recorded.attempts() < operation.attempts();
    }

    /** A number beyond the cluster's last machine counts on from its first one. */
    private void again(int node) {
        channel.afterBackoff(() -> attempt(1 + (node - 1) % cluster.machineCount()));
    }

    private void giveUp(Situation outcome) {
        situations.happened(outcome);
        recorded.gaveUp();
        listener.gaveUp(lastFailure);
    }
}
