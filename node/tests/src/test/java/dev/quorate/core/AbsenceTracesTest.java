package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.AGE;
import static dev.quorate.core.TransactionWorld.WINDOW;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.delete;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Orders of events in which a key is absent twice (consensus.md P15). */
class AbsenceTracesTest {
    private final TransactionWorld world = new TransactionWorld();
    private int requests;

    @Test
    void anAbsenceLastsThroughReadsRefusalsAndOtherRings() {
        Absence first = absenceAt(D);
        failureOf(world.commit(E, "refused", put("u", "1"), onlyIf(KeyCondition.ABSENT, look("x"))));
        world.changeRing();

        assertLasts(first);
    }

    @Test
    void soDoesThatOfADeletedKey() {
        comeAndGo();
        assertLasts(absenceAt(B));
    }

    @Test
    void aKeyThatCameAndWentHasAnotherAbsence() {
        for (int round = 0; round < 2; round++) {
            Absence before = absenceAt(D);
            comeAndGo();

            assertHasEnded(before);
        }
    }

    @Test
    void soHasOneThatCameAndExpired() {
        Absence before = absenceAt(D);
        world.write(put("u", "1", WINDOW));
        world.nodes.moveClocks(WINDOW);

        assertHasEnded(before);
    }

    /** The refusal leaves the owner a term, so the versions of the later writes are below the base of the read's ring. */
    @Test
    void soHasOneThatWasWrittenInAnOldTerm() {
        failureOf(world.commit(E, "refused", onlyIf(KeyCondition.PRESENT, put("u", "1"))));
        world.changeRing();
        Absence before = absenceAt(D);
        comeAndGo();

        assertThat(absenceAt(D).version()).isLessThan(before.version());
        assertHasEnded(before);
    }

    @Test
    void aCollectedTombstoneHidesNoWrite() {
        Absence unwritten = absenceAt(D);
        comeAndGo();
        Absence deleted = absenceAt(D);
        comeAndGo();
        collect();

        assertThat(absenceAt(D).floor()).isPositive();
        assertThat(absenceAt(D).continues(deleted.version())).isFalse();
        assertHasEnded(unwritten);
    }

    @Test
    void anAbsenceThatBeginsAfterACollectionLasts() {
        comeAndGo();
        collect();

        assertLasts(absenceAt(D));
    }

    @Test
    void aPresentKeyHasNoAbsence() {
        Absence before = absenceAt(D);
        world.write(put("u", "1"));

        assertThat(absenceAt(D)).isNull();
        assertRefused(before);
    }

    @Test
    void aDelayedCreationDoesNotUndoADelete() {
        Runnable deliver = parkForwardsOf(D);
        var delayed = create(world, D, creation(absenceAt(E).version(), "late", 1));
        comeAndGo();
        deliver.run();

        assertThat(failureOf(world.afterAMoment(delayed)).kind()).isEqualTo(Failure.Kind.PRECONDITION_FAILED);
        assertThat(world.get("u")).isEqualTo("-");
    }

    @Test
    void theRetryOfADelayedCreationTakesItsPlace() {
        long since = absenceAt(E).version();
        Runnable deliver = parkForwardsOf(D);
        ClientCalls.begun(create(world, D, creation(since, "late", 1)));

        answerOf(create(world, E, creation(since, "late", 2)));
        assertThat(world.get("u")).isEqualTo("new");
        world.write(delete("u"));
        world.nodes.restart(A);
        deliver.run();
        assertThat(world.get("u")).isEqualTo("-");
    }

    @Test
    void theRetryOfAnAppliedCreationDoesNotUndoADelete() {
        long since = absenceAt(E).version();
        answerOf(create(world, D, creation(since, "once", 1)));
        world.write(delete("u"));
        world.nodes.restart(A);

        assertThat(failureOf(create(world, E, creation(since, "once", 2))).kind())
                .isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        assertThat(world.get("u")).isEqualTo("-");
    }

    @Test
    void aPutNeedsAPossibleVersionAndIfAbsent() {
        ClientWrite unconditional =
                Objects.requireNonNull(put("u", "1").write()).withAbsentSince(1);

        assertThat(failureOf(create(world, D, unconditional)).toString()).contains("it needs if_absent");
        assertThat(failureOf(create(world, D, creation(-1, "id", 1))).toString())
                .contains("no absence has the version 18446744073709551615");
    }

    @Test
    void aLowerLevelHasNone() {
        TransactionWorld former = new TransactionWorld(Feature.ABSENCES.level() - 1);

        assertThat(answerOf(former.read(D, look("u"))).values().get(0).absence())
                .isNull();
        assertThat(failureOf(former.commit(D, "t", onlyIf(KeyCondition.ofAbsence(1), put("u", "1"))))
                        .kind())
                .isEqualTo(Failure.Kind.NOT_BUILT);
        assertThat(failureOf(create(former, D, creation(1, "id", 1))).kind()).isEqualTo(Failure.Kind.NOT_BUILT);
    }

    private static ClientWrite creation(long absentSince, String id, int attempt) {
        OptionalInt none = OptionalInt.empty();
        return new ClientWrite(
                        "",
                        Bytes.utf8("u"),
                        Bytes.utf8("new"),
                        Bytes.EMPTY,
                        Consistency.DEFAULT,
                        none,
                        none,
                        false,
                        true,
                        Bytes.utf8(id),
                        attempt,
                        null)
                .withAbsentSince(absentSince);
    }

    private static CompletableFuture<Result<ClientAnswer>> create(TransactionWorld in, int node, ClientWrite put) {
        return in.afterAMoment(
                in.nodes.router(node).write(put, ConsensusWorld.TIMEOUT).toCompletableFuture());
    }

    private Runnable parkForwardsOf(int node) {
        return world.nodes.park(message -> message.isRequest()
                && message.from().number() == node
                && message.request() instanceof PeerRequest.ForwardWrite);
    }

    private void comeAndGo() {
        world.write(put("u", "1"));
        world.write(delete("u"));
    }

    private void collect() {
        world.nodes.moveClocks(AGE.multipliedBy(2));
        world.nodes.collect();
        world.nodes.collect();
        assertThat(world.nodes.records()).as("x and y on three owners").isEqualTo(6);
    }

    private Absence absenceAt(int node) {
        return answerOf(world.afterAMoment(world.sendGet(node, "u", ConsensusWorld.TIMEOUT)))
                .absence();
    }

    private void assertLasts(Absence earlier) {
        Absence atomic =
                answerOf(world.read(E, look("x"), look("u"))).values().get(1).absence();
        assertThat(new Absence[] {absenceAt(A), absenceAt(E), atomic})
                .allSatisfy(now -> assertThat(now.continues(earlier.version())).isTrue());
        KeyCondition lasts = KeyCondition.ofAbsence(earlier.version());
        answerOf(world.commit(D, "check", onlyIf(lasts, look("u")), put("x", "1")));
        answerOf(world.commit(D, "write", onlyIf(lasts, put("u", "1"))));
    }

    private void assertHasEnded(Absence earlier) {
        assertRefused(earlier);
        assertThat(absenceAt(E).continues(earlier.version())).isFalse();
    }

    /** A check reads its key, and a write locks it. */
    private void assertRefused(Absence earlier) {
        KeyCondition lasts = KeyCondition.ofAbsence(earlier.version());
        var check = world.commit(D, "t" + requests++, onlyIf(lasts, look("u")), put("x", "1"));
        var write = world.commit(D, "t" + requests++, onlyIf(lasts, put("u", "2")));
        assertThat(failureOf(check).details()).containsEntry("failed", "if_absent_since:0");
        assertThat(failureOf(write).details()).containsEntry("failed", "if_absent_since:0");
        var put = create(world, D, creation(earlier.version(), "p" + requests++, 1));
        assertThat(failureOf(put).details()).containsEntry("condition", "if_absent_since");
    }
}
