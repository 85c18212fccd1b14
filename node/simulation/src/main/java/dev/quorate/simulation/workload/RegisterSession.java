package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.RegisterCall.Verb;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls of a {@link RoutedClient} for one linearizable key. All attempts of a call are one entry of the history, so it may be applied only once. */
final class RegisterSession {
    /** Each write with an unknown outcome makes the check slower. */
    private static final int MOST_OPEN_WRITES = 5;

    private final RoutedClient client;
    private final Bucket bucket;
    private final Key key;
    private final RegisterHistory history = new RegisterHistory();
    private int calls;

    RegisterSession(RoutedClient client, Bucket bucket, String name) {
        this.client = client;
        this.bucket = bucket;
        this.key = new Key(bucket.id(), Bytes.utf8(name));
    }

    boolean isBusy() {
        return calls > 0;
    }

    boolean mayWrite() {
        return history.writes() < RegisterHistory.MAX_WRITES && history.openWrites() < MOST_OPEN_WRITES;
    }

    /** A read, a plain write, or a read followed by a compare-and-set. */
    void act(SimRandom random) {
        if (mayWrite() && random.chance(0.4)) {
            send(begin(random.chance(0.7) ? Verb.INCREMENT : Verb.PUT), CallKind.LINEARIZABLE, answer -> {});
            return;
        }
        boolean swaps = random.chance(0.7);
        read(read -> {
            if (read != null && swaps && mayWrite()) {
                replace(read, null, answer -> {});
            }
        });
    }

    /** The callback gets null if the call fails. */
    void read(Consumer<@Nullable ClientAnswer> then) {
        send(begin(Verb.GET), CallKind.READ, then);
    }

    /** Puts a value if the key is still as in that answer. */
    void replace(ClientAnswer seen, @Nullable Duration life, Consumer<@Nullable ClientAnswer> then) {
        RegisterCall put = begin(Verb.PUT).after(seen);
        CallKind conditional = life == null ? CallKind.CONDITIONAL : CallKind.LEASE;
        send(life == null ? put : put.living(life), seen.version() == 0 ? CallKind.LINEARIZABLE : conditional, then);
    }

    private RegisterCall begin(Verb verb) {
        return history.begin(verb, client.world.now());
    }

    private void send(RegisterCall recorded, CallKind kind, Consumer<@Nullable ClientAnswer> then) {
        calls++;
        client.call(
                key,
                kind,
                (router, envelope) -> recorded.attempt(
                                envelope.attempt(), envelope.renewed(), bucket.name(), name(), envelope.timeout())
                        .apply(router),
                call -> {
                    calls--;
                    Result<ClientAnswer> outcome = call.outcome();
                    if (outcome != null) {
                        recorded.ended(outcome, client.world.now());
                    }
                    then.accept(call.answer());
                });
    }

    String name() {
        return key.bytes().utf8();
    }

    void check(Findings findings, Duration clockDifference) {
        history.problem(bucket.firstVersion(), clockDifference)
                .ifPresent(text -> findings.violated(RegisterHistory.LINEARIZABLE, name(), text));
    }
}
