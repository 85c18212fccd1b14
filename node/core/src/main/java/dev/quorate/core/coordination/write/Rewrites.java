package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Below the level of offers, makes a plain write replace the earlier writes that its coordinator had missed. If the write reached W without being
 * alone on a majority of the owners, this class reads a majority and, if that holds another sibling, writes once more
 * with a new dot that supersedes it (rules.md O3 to O7). It also makes the second copy of an add that has missed a mark (N9).
 * Confined to the event loop.
 */
final class Rewrites {
    /**
     * A plain write as W nodes hold it.
     *
     * @param command with the expiry that the value got
     * @param asOf the ring under which the write began, and so before anything was read for it
     */
    record FirstCopy(
            WriteCommand command,
            KeyHash hash,
            Dot dot,
            long asOf,
            long deadlineNanos,
            RequestLedger.@Nullable KnownWrite entry,
            WriteAnswer answer,
            WriteSemantics.FollowUp followUp) {}

    private final WriteCoordinator coordinator;
    private final LocalReplica local;
    private final ReadCoordinator reads;
    private final Metrics.Counter read;
    private final Metrics.Counter rewritten;
    private final Metrics.Counter unconfirmed;
    private final Metrics.Counter deletesFailed;
    private final Metrics.Counter addsRewritten;

    Rewrites(WriteCoordinator coordinator, LocalReplica local, ReadCoordinator reads) {
        this.coordinator = coordinator;
        this.local = local;
        this.reads = reads;
        Metrics metrics = local.node().metrics();
        this.read = metrics.counter("plain_writes_read_total", "Plain writes that had to read a majority");
        this.rewritten = metrics.counter("plain_writes_rewritten_total", "Plain writes made a second time");
        this.unconfirmed = metrics.counter(
                "plain_writes_unconfirmed_total",
                "Plain writes that may have left an older value: read or rewrite impossible");
        this.deletesFailed = metrics.counter(
                "plain_deletes_failed_total", "Plain deletes with an unknown outcome: a value may remain");
        this.addsRewritten = metrics.counter(
                "set_adds_rewritten_total", "Adds made a second time: their coordinator had missed a repetition");
    }

    /**
     * A node that has the first copy of the items without the mark could still build the attempt that the mark voids, and so lose them. The second
     * copy travels with the mark (rules.md N9).
     */
    void addAgain(WriteCommand first, KeyHash hash, long deadlineNanos, Consumer<Result<WriteAnswer>> done) {
        addsRewritten.increment();
        WriteCommand command = coordinator.underPresentRow(first, hash);
        WriteAttempt second = new WriteAttempt(
                coordinator,
                WriteStart.addAgain(),
                command,
                hash,
                local.node().timeUntil(deadlineNanos),
                null,
                result -> {
                    if (result instanceof Result.Failed<WriteAnswer> failed
                            && failed.failure().kind().nothingWritten()) {
                        done.accept(Result.failed(new Failure(
                                Failure.Kind.QUORUM_NOT_MET, failed.failure().details())));
                    } else {
                        done.accept(result);
                    }
                });
        second.begin();
    }

    /** {@code done} is called exactly once, at the latest at the write's deadline. */
    void complete(FirstCopy first, Consumer<Result<WriteAnswer>> done) {
        read.increment();
        WriteCommand command = first.command();
        // One of these owners has each earlier write that a majority acknowledged (rules.md O3).
        int majority = owners(first).size() / 2 + 1;
        GetCommand get =
                new GetCommand(command.key(), majority, 0, Mode.STRICT, command.localQuorum(), 0, Consistency.QUORUM);
        Duration timeout = timeLeft(first).dividedBy(2);
        long readDeadlineNanos = local.node().clock().nanos() + timeout.toNanos();
        reads.readForRewrite(get, first.hash(), timeout, result -> {
            if (result instanceof Result.Failed<GetAnswer>) {
                done.accept(unfinished(
                        first,
                        0,
                        local.node().ring().state().allows(Feature.MAJORITY_REMOVALS)
                                || first.answer().report().strict() && reads.mayBeAtFault(readDeadlineNanos)));
            } else if (result instanceof Result.Answered<GetAnswer> answered) {
                VersionedObject found = answered.answer().object();
                if (first.followUp() == WriteSemantics.FollowUp.CHECK) {
                    done.accept(found != null && hasValue(found) ? incompleteDelete() : Result.of(first.answer()));
                } else if (found != null && needsRewrite(found, first.dot())) {
                    rewrite(first, found, done);
                } else {
                    done.accept(Result.of(first.answer().with(Overwrite.AT_ONCE)));
                }
            }
        });
    }

    private void rewrite(FirstCopy first, VersionedObject found, Consumer<Result<WriteAnswer>> done) {
        if (!owners(first).contains(local.node().self())
                || local.recovering().isUnfenced(local.ownership().slot(first.hash()))) {
            // The slot has moved meanwhile, or this node is a fallback. Its copy would not count as an owner's.
            done.accept(unfinished(first, 0, hasValue(found)));
            return;
        }
        WriteCommand command = coordinator.underPresentRow(first.command(), first.hash());
        WriteStart start = WriteStart.rewrite(
                local.versions().readContext(found).union(first.answer().context()), first.asOf());
        WriteAttempt second =
                new WriteAttempt(coordinator, start, command, first.hash(), timeLeft(first), first.entry(), result -> {
                    if (result instanceof Result.Failed<WriteAnswer> failed
                            && failed.failure().kind().nothingWritten()) {
                        done.accept(unfinished(first, failed.failure().neededMillis(), hasValue(found)));
                    } else {
                        rewritten.increment();
                        done.accept(result);
                    }
                });
        second.begin();
    }

    /**
     * Whether the write needs a second dot, given what a majority holds. It does even if its first dot was replaced: its successor may be on too few
     * owners, or may not cover the earlier writes either (rules.md O4).
     */
    private static boolean needsRewrite(VersionedObject read, Dot first) {
        return read.siblings().stream().anyMatch(sibling -> !sibling.dot().equals(first));
    }

    /** The first copy is on W nodes, so the write has succeeded (rules.md O5). */
    private Result<WriteAnswer> withoutRewrite(FirstCopy first) {
        unconfirmed.increment();
        return Result.of(first.answer());
    }

    /**
     * The result if the read fails or no second dot can be minted. A latest value may then have lost to an earlier write. A client
     * with windows can safely repeat it, so it gets no success, unless it is a sloppy put that has not missed its window (rules.md T5).
     *
     * @param neededMillis 0 unless the second write has missed the window
     * @param valueRemains whether the owners hold a value, or only a fault of this node has kept it from finding out
     */
    private Result<WriteAnswer> unfinished(FirstCopy first, long neededMillis, boolean valueRemains) {
        WriteCommand command = first.command();
        boolean deleteFailed = command.isDelete() && valueRemains;
        if (command.window() == null || neededMillis == 0 && command.mode() == Mode.SLOPPY && !deleteFailed) {
            return deleteFailed ? incompleteDelete() : withoutRewrite(first);
        }
        Failure unknown = Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("node", local.node().self())
                .with("cause", "the owners may hold a later value, which this attempt could not replace");
        return Result.failed(neededMillis == 0 ? unknown : unknown.with(Failure.NEEDED_MILLIS, neededMillis));
    }

    private boolean hasValue(VersionedObject found) {
        return found.endSeconds() > local.nowSeconds();
    }

    /**
     * A put that leaves an older value shows as a conflict, but a delete would seem to be lost. No retry can mend that, so the failure is one that no SDK
     * repeats (rules.md O7).
     */
    Result<WriteAnswer> incompleteDelete() {
        deletesFailed.increment();
        return WriteAttempt.unknown(
                local.node().self(),
                Failure.Kind.OUTCOME_UNKNOWN,
                "the owners may still hold a value that this attempt could not remove");
    }

    private List<NodeId> owners(FirstCopy first) {
        return local.ownership().owners(first.command().key(), first.hash());
    }

    private Duration timeLeft(FirstCopy first) {
        return local.node().timeUntil(first.deadlineNanos());
    }
}
