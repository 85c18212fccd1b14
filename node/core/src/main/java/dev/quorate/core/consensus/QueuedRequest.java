package dev.quorate.core.consensus;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.DeadlineWheel;
import java.time.Duration;
import java.util.function.Consumer;

/** An operation from its arrival to its one answer, which comes at its deadline at the latest. Confined to the event loop. */
final class QueuedRequest {
    private final Registers registers;
    private final RegisterOperation operation;
    private final Consumer<Result<Chosen>> done;
    private final DeadlineWheel.Handle timer;
    private final long staysUntilNanos;
    private boolean proposed;
    private boolean lacksVoters;
    private boolean answered;

    QueuedRequest(
            Registers registers,
            RegisterOperation operation,
            Key key,
            KeyHash hash,
            Duration timeout,
            Consumer<Result<Chosen>> done) {
        this.registers = registers;
        this.operation = operation;
        this.done = done;
        // A request that comes to a limping node may have no other owner left, so it gets its chance.
        this.staysUntilNanos =
                registers.local.node().clock().nanos() + (registers.ranking.limps() ? timeout.toNanos() / 4 : 0);
        this.timer = registers.local.node().timers().after(timeout, () -> timeOut(key, hash));
    }

    RegisterOperation operation() {
        return operation;
    }

    boolean isAnswered() {
        return answered;
    }

    /** Whether an owner may hold a state that includes this write. From then on, no failure may say that nothing was written. */
    boolean isProposed() {
        return proposed;
    }

    /** Whether a limping coordinator may refuse it now, so that it goes to another owner. */
    boolean mayBePassedOn(long nowNanos) {
        return !proposed && nowNanos - staysUntilNanos >= 0;
    }

    /** A touch may be repeated, so only writes count. */
    void changedState() {
        proposed = operation instanceof RegisterOperation.WriteValue;
    }

    /** The only attempt that has changed the state for this request sends no accept. */
    void withdraw() {
        proposed = false;
    }

    /** @param refused whether owners have refused to vote in the round that the request has just lost */
    void lostRound(boolean refused) {
        lacksVoters = refused;
    }

    /** Owners that are only slow are not reported as missing: the client would try the next of them at once, and the operator look for a dead node. */
    private void timeOut(Key key, KeyHash hash) {
        boolean reads = operation instanceof RegisterOperation.ReadValue;
        if (!reads && !proposed && !lacksVoters && registers.lackOfOwners(key, hash) == null) {
            fail(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", registers.local.node().self())
                    .with("cause", "the owners of the key are reachable, but no majority voted before the deadline"));
            return;
        }
        fail(registers
                .withoutMajority(
                        reads ? Failure.Kind.QUORUM_NOT_MET : Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE, key, hash)
                .with(
                        "cause",
                        "no majority agreed before the deadline, as owners are unreachable, recovering or slow"));
    }

    /** Ends the request without a chosen state. */
    void fail(Failure failure) {
        answer(Result.failed(
                proposed && failure.kind().nothingWritten()
                        ? new Failure(Failure.Kind.QUORUM_NOT_MET, failure.details())
                        : failure));
    }

    void answer(Result<Chosen> result) {
        if (answered) {
            return;
        }
        answered = true;
        timer.cancel();
        if (operation instanceof RegisterOperation.WriteValue
                && result instanceof Result.Failed<Chosen> failed
                && !failed.failure().kind().nothingWritten()) {
            registers.metrics.unknownOutcomes.increment();
        }
        done.accept(result);
    }
}
