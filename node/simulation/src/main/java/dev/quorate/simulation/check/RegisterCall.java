package dev.quorate.simulation.check;

import dev.quorate.core.Router;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Sibling;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One operation on a linearizable key, over all its attempts, as its client saw it. Each write of a key has a bit of its own: a put stores it as a
 * number, and an increment adds it. So a value names the writes that it consists of, and 0 stands for an absent key.
 */
public final class RegisterCall {
    /** For a value or version that the answer does not tell, and for a write without a condition. */
    static final long ANY = -1;

    /** What the client asks for. */
    public enum Verb {
        GET,
        PUT,
        DELETE,
        INCREMENT
    }

    /** What the client has learnt. */
    public enum Ending {
        /** A write may take effect once, at any time after its start. */
        UNKNOWN,
        NOTHING_DONE,
        DONE,
        CONDITION_FAILED
    }

    private final ValueForm form;
    final Verb verb;
    final long bit;
    final long startNanos;
    long endNanos = Long.MAX_VALUE;
    Ending ending = Ending.UNKNOWN;
    long expectedVersion = ANY;

    @Nullable
    Duration life;

    // The time at which a put asks to expire; 0 if it has a TTL, or no expiry.
    long fixedMillis;
    boolean ensuresExpiry;

    long value = ANY;
    // The bits of the puts whose values a read cannot have met; 0 unless it has learnt no more than that.
    long excluded;
    // Of the write itself, or of the value that a read or a failed condition met; 0 if that was none.
    long version = ANY;
    // Of the value that a read or an increment has shown; 0 if the answer does not tell.
    long expiryMillis;
    private Bytes context = Bytes.EMPTY;
    private int attempt = 1;

    RegisterCall(ValueForm form, Verb verb, long bit, long startNanos) {
        this.form = form;
        this.verb = verb;
        this.bit = bit;
        this.startNanos = startNanos;
    }

    public RegisterCall ifAbsent() {
        expectedVersion = 0;
        return this;
    }

    /** Makes it a compare-and-set with the context of a read. */
    public RegisterCall after(ClientAnswer read) {
        expectedVersion = read.version();
        context = read.contextToken();
        return this;
    }

    /** Gives a write an expiry, or makes a get a touch. */
    public RegisterCall living(@Nullable Duration time) {
        life = time;
        return this;
    }

    /** Gives a put a time of expiry, which is that far ahead of the call's start by a right clock. */
    public RegisterCall until(long unixMillis, Duration ahead) {
        fixedMillis = unixMillis;
        return living(ahead);
    }

    /** Makes the life of an increment apply to a number without an expiry too. */
    public RegisterCall ensuringExpiry() {
        ensuresExpiry = true;
        return this;
    }

    RegisterCall withoutOutcome() {
        RegisterCall open = new RegisterCall(form, verb, bit, startNanos);
        open.expectedVersion = expectedVersion;
        open.life = life;
        open.fixedMillis = fixedMillis;
        open.ensuresExpiry = ensuresExpiry;
        return open;
    }

    public Ending ending() {
        return ending;
    }

    public boolean isWrite() {
        return verb != Verb.GET;
    }

    /** Null for a delete. */
    public @Nullable Bytes valueToPut() {
        return verb == Verb.DELETE ? null : form.valueOf(bit);
    }

    /** The request as it is now, although it may reach a node after later attempts. */
    public Function<Router, CompletionStage<Result<ClientAnswer>>> nextAttempt(
            String bucket, String key, Duration timeout) {
        return attempt(attempt, false, bucket, key, timeout);
    }

    /** For a client that numbers its attempts itself, and reports only the outcome of them all. */
    public Function<Router, CompletionStage<Result<ClientAnswer>>> attempt(
            int number, boolean renewedId, String bucket, String key, Duration timeout) {
        OptionalInt none = OptionalInt.empty();
        if (verb == Verb.GET) {
            return router -> router.get(
                    new ClientGet(bucket, Bytes.utf8(key), Consistency.DEFAULT, none, none, null, life), timeout);
        }
        ClientWrite write = new ClientWrite(
                bucket,
                Bytes.utf8(key),
                valueToPut(),
                context,
                Consistency.DEFAULT,
                none,
                none,
                false,
                expectedVersion == 0 && context.isEmpty(),
                Decimal.text(renewedId ? -bit : bit),
                number,
                null,
                false,
                fixedMillis == 0 ? life : null,
                false,
                null,
                fixedMillis == 0 ? null : new FixedExpiry(fixedMillis, false));
        return router -> router.write(
                verb == Verb.INCREMENT ? write.with(new Mutation.Increment(bit, ensuresExpiry)) : write, timeout);
    }

    /** The attempt has got no answer. */
    public void lost() {
        attempt++;
    }

    public void ended(Result<ClientAnswer> result, long nowNanos) {
        if (result instanceof Result.Failed<ClientAnswer> failed) {
            failed(failed.failure(), nowNanos);
            return;
        }
        ClientAnswer answer = ((Result.Answered<ClientAnswer>) result).answer();
        if (verb == Verb.GET) {
            read(answer.siblings(), answer.version(), nowNanos);
        } else {
            end(Ending.DONE, answer.version(), nowNanos);
        }
        if (verb == Verb.INCREMENT) {
            value = answer.number();
            expiryMillis = answer.expiryMillis() == 0 ? ExpiryTimes.NEVER : answer.expiryMillis();
        }
    }

    private void failed(Failure failure, long nowNanos) {
        if (failure.kind() == Failure.Kind.PRECONDITION_FAILED) {
            end(
                    Ending.CONDITION_FAILED,
                    Long.parseLong(Objects.requireNonNull(failure.details().get("version"))),
                    nowNanos);
        } else if (failure.kind().nothingWritten() && attempt == 1) {
            end(Ending.NOTHING_DONE, ANY, nowNanos);
        } else {
            lost();
        }
    }

    /** The write was that action of a transaction, whose attempts have all ended. */
    public void endedAsAction(Result<ClientTransaction.TransactionAnswer> result, int action, long nowNanos) {
        if (result instanceof Result.Answered<ClientTransaction.TransactionAnswer> committed) {
            long told = committed.answer().results().get(action).version();
            end(Ending.DONE, verb == Verb.DELETE ? ANY : told, nowNanos);
        } else if (result.match(answer -> false, failure -> failure.kind().nothingWritten())) {
            end(Ending.NOTHING_DONE, ANY, nowNanos);
        }
    }

    /** A query of an index has not shown the key, as it would have with the value of any of these puts. */
    public void omitted(long puts, long nowNanos) {
        excluded = puts;
        end(Ending.DONE, ANY, nowNanos);
    }

    /** A scan of the whole bucket has given this for the key; null if nothing. */
    public void scanned(ClientScan.@Nullable ScannedKey key, long nowNanos) {
        if (key == null) {
            read(List.of(), 0, nowNanos);
        } else if (key.siblings().isEmpty()) {
            end(Ending.DONE, ANY, nowNanos);
        } else {
            read(key.siblings(), key.version(), nowNanos);
        }
    }

    private void read(List<Sibling> siblings, long shownVersion, long nowNanos) {
        Check.state(siblings.size() <= 1, "a linearizable key has the siblings %s", siblings);
        end(Ending.DONE, shownVersion, nowNanos);
        value = siblings.isEmpty() ? 0 : form.numberIn(siblings.get(0).value());
        expiryMillis = siblings.isEmpty() ? 0 : siblings.get(0).expiryMillis();
    }

    private void end(Ending how, long toldVersion, long nowNanos) {
        ending = how;
        version = toldVersion;
        endNanos = nowNanos;
    }

    boolean isAnswered() {
        return ending == Ending.DONE || ending == Ending.CONDITION_FAILED;
    }

    @Override
    public String toString() {
        return startNanos / 1000 + ".." + (isAnswered() ? endNanos / 1000 + "us " : " ") + verb
                + (isWrite() ? " " + writesIn(bit) : "")
                + (expectedVersion == ANY ? "" : " if version " + expectedVersion)
                + (life == null ? "" : " for " + life)
                + (fixedMillis == 0 ? "" : " until " + fixedMillis)
                + (ensuresExpiry ? " ensured" : "")
                + ": " + ending
                + (value == ANY ? "" : " " + writesIn(value))
                + (excluded == 0 ? "" : " none of " + writesIn(excluded))
                + (version == ANY ? "" : " version " + version)
                + (expiryMillis == 0 || expiryMillis == ExpiryTimes.NEVER ? "" : " expires " + expiryMillis);
    }

    private static BitSet writesIn(long number) {
        return BitSet.valueOf(new long[] {number});
    }
}
