package dev.quorate.core.version;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RegisterStateLawTest {
    private static final VersionRules RULES = new VersionRules((kept, dropped) -> {
        throw new AssertionError("a conflict between " + kept + " and " + dropped);
    });

    @Test
    void aMergeKeepsTheHighestPromiseAndTheStateOfTheHighestBallot() {
        forEachSeed(500, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            long lowest = random.nextBoolean() ? Ballots.TERM_LENGTH : Long.MAX_VALUE - 5000;
            VersionedObject merged = Ballots.promise(Ballots.TERM_LENGTH);
            Ballots expected = Ballots.of(merged);
            for (int step = 0; step < 10; step++) {
                long ballot = lowest + random.nextInt(5000);
                boolean accepts = random.nextBoolean();
                VersionedObject sent =
                        accepts ? stateAt(ballot).acceptedAt(ballot) : Ballots.promise(Ballots.termOf(ballot));
                assertThat(RULES.merge(sent, merged)).isEqualTo(RULES.merge(merged, sent));
                merged = VersionedObject.decode(RULES.merge(merged, sent).encoded());
                expected = new Ballots(
                        Math.max(expected.promised(), Ballots.termOf(ballot)),
                        Math.max(expected.accepted(), accepts ? ballot : 0));

                RegisterState state = expected.accepted() == 0 ? RegisterState.NOTHING : stateAt(expected.accepted());
                assertThat(Ballots.of(merged)).isEqualTo(expected);
                assertThat(RegisterState.of(merged)).isEqualTo(state).isSameAs(RegisterState.of(merged));
                assertThat(merged.isDeleted()).isNotEqualTo(state.isPresent());
                assertThat(RegisterState.inspected(merged).values()).hasSize(state.isPresent() ? 1 : 0);
            }
        });
    }

    @Test
    void theLineageHasTheLastBallotOfEachOfTheLastEightTerms() {
        RegisterState state = RegisterState.NOTHING;
        for (long term = 1; term <= 10; term++) {
            state = state.changedAt(term * 1024 + 1).changedAt(term * 1024 + 1023);
        }
        assertThat(state.lineage())
                .isEqualTo(LongStream.rangeClosed(3, 10)
                        .mapToObj(term -> term * 1024 + 1023)
                        .toList());
    }

    @Test
    void theStoredFormatStays() {
        RegisterState state = new RegisterState(
                Sibling.Content.COMPRESSED,
                Bytes.utf8("v"),
                ExpiryTimes.millisOf(9, 0),
                0,
                2049,
                7,
                List.of(1025L, 2049L));

        assertThat(state.acceptedAt(2049).values().get(0).value().hex())
                .isEqualTo("02" + "8110" + "0000000000000007" + "02" + "8108" + "8008" + "0176");
        assertThat(state.shown().encoded().hex()).endsWith("82" + "09" + "0176");
        assertThat(state.withExpiry(state.expiryMillis() - 250)
                        .shown()
                        .encoded()
                        .hex())
                .endsWith("a2" + "09" + "fa01" + "0176");
    }

    private static RegisterState stateAt(long ballot) {
        Sibling.Content kind = ballot % 2 == 0 ? Sibling.Content.VALUE : Sibling.Content.COMPRESSED;
        long expiry = ballot % 5 == 0 ? ExpiryTimes.NEVER : ExpiryTimes.millisOf(9, (int) (ballot % 4) * 333);
        RegisterState state = new RegisterState(
                        kind, Decimal.text(ballot), expiry, ballot, ballot, -ballot, List.of(1L))
                .changedAt(ballot);
        return ballot % 3 == 0 ? state.expired() : state;
    }
}
