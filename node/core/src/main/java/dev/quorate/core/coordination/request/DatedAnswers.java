package dev.quorate.core.coordination.request;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Withholds the answers that rest on a time which has turned out to be behind (clocks.md Z6). The replicas of an operation send their time with their
 * answers, so a coordinator knows of that before it has a quorum. Confined to the event loop.
 */
public final class DatedAnswers {
    private final NodeContext node;
    private final ClusterClock clock;
    private final Metrics.Counter failed;

    public DatedAnswers(NodeContext node) {
        this.node = node;
        this.clock = node.time();
        this.failed =
                node.metrics().counter("clock_behind_failures_total", "Operations failed: the node's time was behind");
    }

    /**
     * Call when the read begins.
     *
     * @param showsTime whether the answer has the time even if no value expires
     */
    public Consumer<Result<GetAnswer>> ofRead(boolean showsTime, Consumer<Result<GetAnswer>> done) {
        return checking(showsTime ? answer -> true : DatedAnswers::expires, Failure.Kind.NODE_STARTING, done);
    }

    private static boolean expires(GetAnswer answer) {
        VersionedObject read = answer.object();
        return read != null && read.siblings().stream().anyMatch(Sibling::expires);
    }

    /** Call when a page of a scan or a query begins. */
    public <A> Consumer<Result<A>> ofPage(Function<A, List<ScannedKey>> keys, Consumer<Result<A>> done) {
        return checking(
                page -> keys.apply(page).stream().anyMatch(DatedAnswers::mayExpire), Failure.Kind.NODE_STARTING, done);
    }

    /** A key that comes without its values does not show their expiry. */
    private static boolean mayExpire(ScannedKey key) {
        return key.siblings().isEmpty() || key.siblings().stream().anyMatch(Sibling::expires);
    }

    /** Call when the write begins. A retry would only confirm the expiry of the first attempt, so the failure is one that no SDK repeats. */
    public Consumer<Result<WriteAnswer>> ofWrite(WriteCommand command, Consumer<Result<WriteAnswer>> done) {
        if (command.expires()) {
            return checking(answer -> true, Failure.Kind.OUTCOME_UNKNOWN, done);
        }
        if (command.window() != null && command.mutation() instanceof Mutation.SetUpdate) {
            // A late attempt of another call may have superseded its items, and will be voided. A repetition adds them
            // again (rules.md N9).
            return checking(answer -> true, Failure.Kind.QUORUM_NOT_MET, done);
        }
        // An increment keeps the expiry of its number, which may have passed.
        return command.mutation() instanceof Mutation.Increment
                ? checking(answer -> answer.expiryMillis() != 0, Failure.Kind.OUTCOME_UNKNOWN, done)
                : done;
    }

    private <A> Consumer<Result<A>> checking(Predicate<A> isDated, Failure.Kind otherwise, Consumer<Result<A>> done) {
        long leapsAtStart = clock.leaps();
        return result -> {
            if (isUndisputed(leapsAtStart) || !result.match(isDated::test, failure -> false)) {
                done.accept(result);
            } else if (clock.leaps() != leapsAtStart) {
                done.accept(Result.failed(failure(otherwise)));
            } else {
                // It may be the peer whose time is wrong.
                clock.afterPoll(
                        () -> done.accept(isUndisputed(leapsAtStart) ? result : Result.failed(failure(otherwise))));
            }
        };
    }

    private boolean isUndisputed(long leapsAtStart) {
        return !clock.isBehind() && clock.leaps() == leapsAtStart;
    }

    /** Counts a failure. */
    public Failure failure(Failure.Kind kind) {
        failed.increment();
        String consequence = kind == Failure.Kind.OUTCOME_UNKNOWN ? ", so the value may expire too early" : "";
        return Failure.of(kind)
                .with("node", node.self())
                .with("cause", "its time was behind that of its peers, as after a pause of its machine" + consequence);
    }
}
