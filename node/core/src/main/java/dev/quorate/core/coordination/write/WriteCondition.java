package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code if_absent} and {@code if_current}: first on R owners, and again on the coordinator's own record when the write is minted. Confined to
 * the event loop.
 */
record WriteCondition(LocalReplica local, ReadCoordinator reads) {
    /**
     * @param then receives what the write supersedes beyond its own context, or why it is refused. These are the tombstones and expired values that the
     *     owners showed: otherwise each new life of a key would leave one more sibling
     */
    void askOwners(WriteCommand command, KeyHash hash, Duration timeout, Consumer<Result<CausalContext>> then) {
        Bucket bucket = local.keyspace().bucketOf(command.key());
        GetCommand read = new GetCommand(
                command.key(),
                bucket == null ? 1 : bucket.r(),
                0,
                Mode.STRICT,
                command.localQuorum(),
                0,
                Consistency.DEFAULT);
        reads.read(
                read,
                hash,
                timeout,
                result -> then.accept(
                        result.match(answer -> judge(command, answer.object()), failure -> unread(command, failure))));
    }

    private Result<CausalContext> judge(WriteCommand command, @Nullable VersionedObject object) {
        if (object == null) {
            return Result.of(CausalContext.EMPTY);
        }
        Failure failure = violation(command, object, CausalContext.EMPTY);
        return failure == null ? Result.of(local.versions().readContext(object)) : Result.failed(failure);
    }

    private Result<CausalContext> unread(WriteCommand command, Failure failure) {
        if (command.ifAbsent() && !local.node().ring().state().allows(Feature.MAJORITY_REMOVALS)) {
            // Such a write needs only its W. Its report still tells whether it is alone.
            return Result.of(CausalContext.EMPTY);
        }
        return Result.failed(
                failure.kind().nothingWritten()
                        ? failure
                        : new Failure(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE, failure.details())
                                .with(
                                        "cause",
                                        "too few owners answered to check "
                                                + (command.ifAbsent() ? "if_absent" : "if_current")));
    }

    /**
     * Null if the object has no value, and for {@code if_current} no delete, that the writer has not read.
     *
     * @param ended what {@link #askOwners} returned: a stale record may still have a value that the owners know to be deleted
     */
    @Nullable
    Failure violation(WriteCommand command, VersionedObject object, CausalContext ended) {
        CausalContext seen =
                Objects.requireNonNullElse(command.seen(), CausalContext.EMPTY).union(ended);
        List<Sibling> rivals = local.lifetimes().shown(object);
        CausalContext read = command.seen();
        if (!command.ifAbsent() && read != null && !read.isEmpty()) {
            // A reader that found nothing has an empty context, which covers no tombstone.
            object.siblings().stream().filter(sibling -> !sibling.isValue()).forEach(rivals::add);
        }
        long unseen = rivals.stream().filter(rival -> !seen.covers(rival.dot())).count();
        return unseen == 0
                ? null
                : Failure.of(Failure.Kind.PRECONDITION_FAILED)
                        .with("condition", command.ifAbsent() ? "if_absent" : "if_current")
                        .with("siblings", unseen);
    }
}
