package dev.quorate.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.check.RegisterCall.Verb;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The first write of a history stores 1, the second 2, the third 4. Times are in seconds. */
class RegisterHistoryTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LATER = 1_800_000_000_250L;
    private static final Report REPORT = new Report(new NodeId(1), List.of(), 0, 0, List.of());

    private final RegisterHistory history = new RegisterHistory();

    @Test
    void aReadDuringAWriteMayShowEitherValueButNeverGoesBack() {
        done(begin(Verb.PUT, 0), 9, 0, 5);
        done(begin(Verb.GET, 1), 2, 0, 0);
        done(begin(Verb.GET, 3), 4, 1, 5);
        isBrokenBy(() -> done(begin(Verb.GET, 5), 6, 0, 0));
    }

    @Test
    void aWriteWithAnUnknownOutcomeMayTakeEffectLateButOnlyOnce() {
        begin(Verb.PUT, 0);
        done(begin(Verb.GET, 1), 2, 0, 0);
        done(begin(Verb.GET, 3), 4, 1, 5);
        done(begin(Verb.DELETE, 5), 6, 0, 6);
        isBrokenBy(() -> done(begin(Verb.GET, 7), 8, 1, 7));
    }

    @Test
    void aRefusedWriteNeverShows() {
        begin(Verb.PUT, 0).ended(Result.failed(Failure.of(Failure.Kind.OVERLOADED)), SECOND);
        isBrokenBy(() -> done(begin(Verb.GET, 2), 3, 1, 5));
    }

    @Test
    void onlyOneCreationWins() {
        done(begin(Verb.PUT, 0).ifAbsent(), 1, 0, 5);
        isBrokenBy(() -> done(begin(Verb.PUT, 0).ifAbsent(), 1, 0, 6));
    }

    @Test
    void versionsGrow() {
        done(begin(Verb.DELETE, 0), 1, 0, 5);
        isBrokenBy(() -> done(begin(Verb.PUT, 2), 3, 0, 5));
    }

    @Test
    void aValueMayExpireButNotBeforeTheEndOfItsTouch() {
        done(begin(Verb.PUT, 0).living(Duration.ofSeconds(5)), 1, 0, 5);
        done(begin(Verb.GET, 6), 7, 0, 0);
        isBrokenBy(() -> done(begin(Verb.GET, 2).living(Duration.ofSeconds(10)), 3, 1, 5, LATER));
    }

    @Test
    void aValueKeepsTheMillisecondThatItsPutHasNamed() {
        done(begin(Verb.PUT, 0).until(LATER, Duration.ofSeconds(9)), 1, 0, 5);
        done(begin(Verb.INCREMENT, 2), 3, 3, 6, LATER);
        isBrokenBy(() -> done(begin(Verb.GET, 4), 5, 3, 6, LATER + 1));
    }

    @Test
    void aPlainIncrementGivesNoExpiryToANumber() {
        done(begin(Verb.PUT, 0), 1, 0, 5);
        isBrokenBy(() -> done(begin(Verb.INCREMENT, 2).living(Duration.ofSeconds(9)), 3, 3, 6, LATER));
    }

    @Test
    void anEnsuredExpiryStays() {
        done(begin(Verb.PUT, 0), 1, 0, 5);
        done(begin(Verb.INCREMENT, 2).living(Duration.ofSeconds(9)).ensuringExpiry(), 3, 3, 6, LATER);
        isBrokenBy(() -> done(begin(Verb.GET, 4), 5, 3, 6));
    }

    private void isBrokenBy(Runnable call) {
        assertThat(history.problem(0, Duration.ZERO)).isEmpty();
        call.run();
        assertThat(history.problem(0, Duration.ZERO)).isPresent();
    }

    private RegisterCall begin(Verb verb, long start) {
        return history.begin(verb, start * SECOND);
    }

    private static void done(RegisterCall call, long end, long shown, long version) {
        done(call, end, shown, version, ExpiryTimes.NEVER);
    }

    private static void done(RegisterCall call, long end, long shown, long version, long expiryMillis) {
        RegisterState state =
                new RegisterState(Sibling.Content.VALUE, Decimal.text(shown), expiryMillis, 0, version, 0, List.of());
        List<Sibling> values = shown == 0 ? List.of() : state.shown().siblings();
        long told = state.expires() ? expiryMillis : 0;
        call.ended(
                Result.of(new ClientAnswer(values, Bytes.EMPTY, REPORT, false, version, shown, told, 0)), end * SECOND);
    }
}
