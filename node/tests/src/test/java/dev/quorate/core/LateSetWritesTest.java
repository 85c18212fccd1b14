package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RepetitionMarks;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No attempt of an acknowledged write of a set undoes a later write. Most tests run without offers, so that windows and marks alone must see to that. */
class LateSetWritesTest {
    private static final Mutation ADD = new Mutation.SetUpdate(List.of(Bytes.utf8("book")), List.of());
    private static final Mutation REMOVE = new Mutation.SetUpdate(List.of(), List.of(Bytes.utf8("book")));

    private MergingWorld world;
    private long startMillis;

    LateSetWritesTest() {
        start(Feature.OFFERS.level() - 1);
    }

    /** The hybrid clocks are ahead after a start, and owners cannot tell of earlier calls. */
    private void start(int level) {
        world = new MergingWorld(BucketType.SET, level);
        pass(63_000);
        startMillis = world.replica(world.a).node().clock().wallMillis();
    }

    /** Each has half a second, from the start of the test on. Without a mutation, it deletes the set. */
    private ClientWrite attempt(String call, int number, Mutation mutation) {
        long untilMillis = startMillis + 500L * number;
        ClientWrite write = world.writing(mutation == null ? null : "", null, Bytes.EMPTY, call, number)
                .within(new AttemptWindow(number == 1 ? 0 : untilMillis - 500, untilMillis));
        return mutation == null ? write : write.with(mutation);
    }

    private void pass(long millis) {
        world.cluster.pass(Duration.ofMillis(millis));
    }

    /** So many calls are repeated, as fast as the set allows. */
    private void repeatCalls(int calls) {
        for (int call = 0; call < calls; call++) {
            if (call % RepetitionMarks.MOST_RECENT == 0) {
                world.skip(RepetitionMarks.RECENT.plusSeconds(1));
                startMillis = world.replica(world.b).node().clock().wallMillis();
                pass(600);
            }
            world.wrote(world.b, attempt("call" + call, 2, ADD));
        }
    }

    private void storeOnlyAt(NodeId node, ClientWrite write) {
        world.cluster.lose(message -> message.request() instanceof PeerRequest.Replicate);
        ClientCalls.begun(ClientCalls.write(world.cluster, node, write));
        world.cluster.heal();
    }

    private VersionedObject storedAt(NodeId node) {
        return world.copyFrom(node).object();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddThatHasNotLeftItsNodeDoesNotBringTheItemBack(boolean setIsDeleted) {
        storeOnlyAt(world.a, attempt("add", 1, ADD));
        pass(600);
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("add", 2, ADD));
            if (setIsDeleted) {
                world.deleteAt(world.c);
            } else {
                world.remove(world.c, "book");
            }
        });
        world.restart(world.a);
        assertThat(storedAt(world.a).values()).hasSize(1);

        assertThat(world.values()).as("the items").isEmpty();
        world.deliverHints();
        world.collect();
        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aRepetitionVoidsAllEarlierAttemptsAndNoOtherCall() {
        storeOnlyAt(world.a, attempt("add", 1, ADD));
        storeOnlyAt(world.a, attempt("other", 1, new Mutation.SetUpdate(List.of(Bytes.utf8("pen")), List.of())));
        pass(600);
        storeOnlyAt(world.c, attempt("add", 2, ADD));
        pass(500);
        world.apart(world.b, () -> world.wrote(world.b, attempt("add", 3, ADD)));

        assertThat(world.values()).containsExactly("book", "pen");
        assertThat(storedAt(world.a).values()).hasSize(2);
    }

    @Test
    void aRequestIdThatIsUsedAgainVoidsNoItemOfItsFirstUse() {
        world.wrote(world.a, attempt("add", 1, new Mutation.SetUpdate(List.of(Bytes.utf8("pen")), List.of())));
        pass(600);

        world.wrote(world.b, attempt("add", 2, ADD));

        assertThat(world.values()).containsExactly("book", "pen");
    }

    @Test
    void theSameItemOfAnotherCallStillWinsOverAConcurrentRemoval() {
        storeOnlyAt(world.a, attempt("other", 1, ADD));
        pass(600);
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("add", 2, ADD));
            world.remove(world.b, "book");
        });

        assertThat(world.values()).containsExactly("book");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateRemovalOrDeleteWritesNothingAlsoIfItIsForwarded(boolean deletes) {
        Mutation removal = deletes ? null : REMOVE;
        pass(600);
        world.wrote(world.b, attempt("remove", 2, removal));
        world.add(world.b, "book");

        for (NodeId node : List.of(world.a, world.d)) {
            Failure missed = world.refused(node, attempt("remove", 1, removal));
            assertThat(missed.kind().nothingWritten()).isTrue();
            assertThat(missed.neededMillis()).isEqualTo(startMillis + 600);
        }
        assertThat(world.values()).containsExactly("book");
    }

    @Test
    void aLateAddAtANodeThatHasMissedItsRepetitionWritesNothing() {
        pass(600);
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("add", 2, ADD));
            world.remove(world.b, "book");
        });

        ClientCalls.begun(ClientCalls.write(world.cluster, world.a, attempt("add", 1, ADD)));

        assertThat(world.values()).as("the items").isEmpty();
    }

    @Test
    void aRemovalAtANodeWhoseClockStoodStillFindsTheMarkOfItsRepetition() {
        pass(600);
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("remove", 2, REMOVE));
            world.add(world.b, "book");
        });
        world.cluster.node(world.a).clockAhead = Duration.ofMillis(-600);

        ClientCalls.begun(ClientCalls.write(world.cluster, world.a, attempt("remove", 1, REMOVE)));

        assertThat(world.values()).as("the items").containsExactly("book");
    }

    @Test
    void aSetKeepsTheLatestMarksAndNoClientGetsThem() {
        int contextBytes =
                world.wrote(world.b, attempt("first", 1, ADD)).contextToken().length();
        repeatCalls(RepetitionMarks.KEPT + 1);
        pass(100);

        for (NodeId owner : List.of(world.a, world.b, world.c)) {
            assertThat(RepetitionMarks.count(storedAt(owner).context())).isEqualTo(RepetitionMarks.KEPT);
        }
        assertThat(world.cluster.node(world.b).count("set_marks_displaced_total"))
                .isOne();
        assertThat(ClientCalls.answer(world.get(world.a, 2, null))
                        .contextToken()
                        .length())
                .isLessThanOrEqualTo(contextBytes + 1);
    }

    @Test
    void theRepetitionsAfterOneFaultDisplaceNoMarkOfTheirOwn() {
        storeOnlyAt(world.a, attempt("add", 1, ADD));
        pass(600);
        Mutation other = new Mutation.SetUpdate(List.of(Bytes.utf8("pen")), List.of());
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("add", 2, ADD));
            world.remove(world.b, "book");
            pass(500);
            for (int call = 0; call < RepetitionMarks.KEPT; call++) {
                ClientCalls.begun(ClientCalls.write(world.cluster, world.b, attempt("call" + call, 3, other)));
            }
        });

        assertThat(world.values()).as("the items").containsExactly("pen");
        assertThat(world.refused(world.b, attempt("more", 3, other)).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        assertThat(world.cluster.node(world.b).count("set_repetitions_refused_total"))
                .isEqualTo(RepetitionMarks.KEPT - RepetitionMarks.MOST_RECENT + 2);
        pass(500);
        // Neither a call that has its mark nor a first attempt needs room.
        world.wrote(world.b, attempt("call0", 4, other));
        world.wrote(world.b, attempt("new", 1, other).within(new AttemptWindow(0, startMillis + 5_000)));
    }

    @Test
    void anAddIsWrittenOnceWhileItsCoordinatorHasAllMarks() {
        pass(600);
        world.wrote(world.b, attempt("first", 2, ADD));
        pass(100);

        world.wrote(world.a, attempt("second", 2, ADD));

        assertThat(world.cluster.node(world.a).count("set_adds_rewritten_total"))
                .isZero();
    }

    @Test
    void anAddThatCannotReadTheMarksThatItLacksIsNotAcknowledged() {
        pass(600);
        world.without(world.a, () -> world.wrote(world.b, attempt("first", 2, ADD)));
        world.cluster.lose(message -> message.request() instanceof PeerRequest.Read);

        var add = world.cluster.write(world.a, attempt("second", 2, ADD));
        pass(5_000);

        assertThat(ClientCalls.failure(add).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.cluster.node(world.a).count("set_adds_rewritten_total"))
                .isOne();
    }

    @Test
    void marksDoNotMakeASetForgetARemoval() {
        world.add(world.a, "pen");
        world.without(world.a, () -> {
            world.remove(world.b, "pen");
            repeatCalls(RepetitionMarks.KEPT);
            world.skip(SetRules.REMEMBERED.plusDays(1));
            world.add(world.b, "book");
        });

        assertThat(storedAt(world.b).context().covers(storedAt(world.a).dots().get(0)))
                .isTrue();
    }

    @Test
    void withOffersAMarkStopsAnAttemptWhoseCallTheOwnersHaveForgotten() {
        start(Feature.LATEST_LEVEL);
        pass(600);
        world.without(world.a, () -> {
            world.wrote(world.b, attempt("add", 2, ADD));
            world.remove(world.b, "book");
        });
        pass(40_000);
        world.restart(world.b);
        world.restart(world.c);
        world.cluster.node(world.a).clockAhead = Duration.ofMillis(-40_600);

        assertThat(world.refused(world.a, attempt("add", 1, ADD)).neededMillis())
                .isPositive();
        assertThat(world.values()).isEmpty();
    }

    @Test
    void withOffersAnAddTravelsWithTheMarksThatItsCoordinatorHadMissed() {
        start(Feature.LATEST_LEVEL);
        pass(600);
        world.without(world.a, () -> world.wrote(world.b, attempt("first", 2, ADD)));

        world.add(world.a, "pen");

        assertThat(RepetitionMarks.count(storedAt(world.a).context())).isOne();
        assertThat(world.cluster.node(world.a).count("offers_rebuilt_total")).isOne();
    }

    @Test
    void withOffersTheRepetitionsThatOverlapCountTowardsTheLimitOfMarks() {
        start(Feature.LATEST_LEVEL);
        pass(600);
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Offer);

        for (int call = 0; call <= RepetitionMarks.MOST_RECENT; call++) {
            ClientCalls.begun(ClientCalls.write(world.cluster, world.b, attempt("call" + call, 2, ADD)));
        }

        assertThat(world.cluster.node(world.b).count("set_repetitions_refused_total"))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "N9_A_REPETITION_LEAVES_NO_MARK",
                "N9_A_MARK_STOPS_NO_ATTEMPT",
                "N9_THE_WINDOW_OF_A_SET_IS_IGNORED",
                "N9_RECENT_MARKS_ARE_DISPLACED"
            })
    @WithMistakes
    void aMistakeIsCaught(String mistake) {
        Runnable test = switch (mistake) {
            case "N9_A_REPETITION_LEAVES_NO_MARK" -> () -> anAddThatHasNotLeftItsNodeDoesNotBringTheItemBack(false);
            case "N9_A_MARK_STOPS_NO_ATTEMPT" -> this::aRemovalAtANodeWhoseClockStoodStillFindsTheMarkOfItsRepetition;
            case "N9_THE_WINDOW_OF_A_SET_IS_IGNORED" -> this::aLateAddAtANodeThatHasMissedItsRepetitionWritesNothing;
            default -> this::theRepetitionsAfterOneFaultDisplaceNoMarkOfTheirOwn;
        };

        assertThatThrownBy(() -> Planted.during(mistake, test)).hasMessageContaining("the items");
    }
}
