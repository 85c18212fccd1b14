package dev.quorate.core;

import static dev.quorate.core.QueryWorld.keys;
import static dev.quorate.core.QueryWorld.name;
import static dev.quorate.core.QueryWorld.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.QueryWorld.Asked;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.storage.HashRange;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For each mistake, a sequence of events in which a client gets the right keys with the rule, and others without it. */
class QueryTracesTest {
    private static final Duration MOMENT = Duration.ofMillis(300);

    /** The keys that a client got, and those that it was promised. */
    private record Outcome(List<String> got, List<String> promised) {}

    private QueryWorld world;

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theClientGetsWhatItWasPromised(QueryMistake mistake) {
        Outcome outcome = outcomeOf(mistake);

        assertThat(outcome.got).isEqualTo(outcome.promised);
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theMistakeIsCaught(QueryMistake mistake) {
        Outcome outcome = Planted.with(mistake, () -> outcomeOf(mistake));

        assertThat(outcome.got).isNotEqualTo(outcome.promised);
    }

    private Outcome outcomeOf(QueryMistake mistake) {
        world = new QueryWorld();
        return switch (mistake) {
            case Q3_OWNERS_LEAVE_OUT_ENDED_RECORDS -> anOwnerHasMissedADelete();
            case Q3_FEW_RECORDS_MEAN_THE_END -> storageListsFewerEntriesThanItWasAskedFor();
            case Q3_A_CUT_PAGE_COVERS_ITS_WHOLE_LISTING -> theRecordsExceedTheAnswerOfAnOwner();
            case Q4_A_RECOVERING_OWNER_ANSWERS -> anOwnerHasLostItsDisk();
            case Q4_AN_OWNER_CHECKS_ONLY_BEFORE_THE_LISTING -> aRecordIsErasedBetweenListingAndLookUp(false);
            case Q4_A_REPAIRED_ERASURE_IS_IGNORED -> aRecordIsErasedBetweenListingAndLookUp(true);
            case Q5_THE_MERGE_GOES_AS_FAR_AS_ANY_PAGE -> aTombstoneLiesBehindTheEndOfItsOwnersPage(false);
            case Q5_A_REVERSE_MERGE_ENDS_AT_THE_LOWEST_BORDER -> aTombstoneLiesBehindTheEndOfItsOwnersPage(true);
            case Q5_AN_OWNER_COUNTS_TWICE -> theOwnersThatHaveTheKeyAreSlow();
            case Q6_A_FULL_PAGE_RESUMES_AFTER_ITS_STEP -> aStepFindsMoreKeysThanThePageTakes();
            case Q6_A_PAGE_RESUMES_AFTER_THE_LAST_KEY_SHOWN, Q6_AN_EMPTY_PAGE_IS_THE_END ->
                aKeyLiesBehindMoreTombstonesThanAPageReads();
            case Q7_THE_MERGE_IS_SHOWN_WITHOUT_A_GET -> oneOwnerAloneHoldsAWrite();
            case Q7_KEYS_BEYOND_THE_GETS_COUNT_AS_COVERED -> noKeyIsConfirmedByAllOwners();
            case Q7_PAGES_ARE_NOT_SYNCED -> allOwnersLosePowerBeforeAWriteIsSynced();
        };
    }

    /** The quorum consists of A, and of C, which has missed some writes. */
    private List<String> allWithoutB(Asked asked) {
        world.cluster.node(world.b).disconnect();
        return world.all(world.a, asked);
    }

    private Outcome anOwnerHasMissedADelete() {
        world.put(keys(1, 3), "v");
        world.without(List.of(world.c), () -> world.delete(keys(2, 2)));
        return new Outcome(allWithoutB(new Asked()), List.of(name(1), name(3)));
    }

    private Outcome storageListsFewerEntriesThanItWasAskedFor() {
        world.put(keys(1, 5), "v");
        world.cluster.nodes().forEach(node -> node.storage.pagesOf(2));
        return new Outcome(world.all(world.d, new Asked()), keys(1, 5));
    }

    private Outcome theRecordsExceedTheAnswerOfAnOwner() {
        world.put(keys(1, 30), "v".repeat(10_000));
        return new Outcome(world.all(world.d, new Asked()), keys(1, 30));
    }

    private Outcome anOwnerHasLostItsDisk() {
        world.without(List.of(world.c), () -> world.put(keys(1, 1), "v"));
        ManualCluster.Node wiped = world.cluster.node(world.a);
        wiped.kill();
        wiped.storage.clear();
        wiped.start();
        world.cluster.pass(MOMENT);
        world.hold(QueryWorld.pagesAskedOf(world.b));
        return new Outcome(keysOnceBAnswers(world.begin(world.c, new Asked())), keys(1, 1));
    }

    private List<String> keysOnceBAnswers(CompletableFuture<Result<QueryAnswer>> query) {
        world.cluster.pass(MOMENT);
        world.hold(message -> false);
        return names(world.answer(query));
    }

    /** An owner looks up 16 records at a time, so the look-up of the 17th begins after the erasure. */
    private Outcome aRecordIsErasedBetweenListingAndLookUp(boolean repairedInTime) {
        world.without(List.of(world.c), () -> world.put(keys(1, 17), "v"));
        TestStorage storage = world.cluster.node(world.a).storage;
        world.hold(QueryWorld.pagesAskedOf(world.b));
        storage.holdReads();
        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.a, new Asked());
        Runnable lookUps = storage.takeHeldReads();
        storage.findDamagedBlock(HashRange.of(world.hash(name(17))));
        world.cluster.pass(MOMENT);
        while (world.cluster.node(world.a).count("query_entries_read_total") < 17) {
            storage.holdReads();
            lookUps.run();
            lookUps = storage.takeHeldReads();
        }
        if (repairedInTime) {
            world.cluster.releaseAllBut(QueryWorld.pagesAskedOf(world.b));
            world.cluster.pass(Duration.ofSeconds(2));
            assertThat(world.replica(world.a).recovering().count()).isZero();
        }
        lookUps.run();
        return new Outcome(keysOnceBAnswers(query), keys(1, 17));
    }

    /** A lists tombstones that C has never seen, so its first page ends before the key whose delete C has missed. */
    private Outcome aTombstoneLiesBehindTheEndOfItsOwnersPage(boolean reverse) {
        List<String> lasting = reverse ? List.of(name(4), name(3), name(2)) : keys(6, 8);
        world.put(lasting, "v");
        world.put(keys(5, 5), "v");
        world.without(List.of(world.c), () -> world.delete(reverse ? keys(5, 9) : keys(1, 5)));
        return new Outcome(allWithoutB(new Asked().reverse(reverse).limit(2)), lasting);
    }

    private Outcome theOwnersThatHaveTheKeyAreSlow() {
        world.without(List.of(world.c), () -> world.put(keys(1, 1), "v"));
        world.hold(QueryWorld.pagesAskedOf(world.a).or(QueryWorld.pagesAskedOf(world.b)));
        return new Outcome(keysOnceBAnswers(world.begin(world.c, new Asked())), keys(1, 1));
    }

    private Outcome aStepFindsMoreKeysThanThePageTakes() {
        world.delete(keys(1, 1));
        world.put(keys(2, 9), "v");
        return new Outcome(world.all(world.d, new Asked().limit(2)), keys(2, 9));
    }

    private Outcome aKeyLiesBehindMoreTombstonesThanAPageReads() {
        world = QueryWorld.withoutSummaries();
        world.bury(keys(1, 10_001));
        world.put(keys(10_002, 10_002), "v");
        QueryAnswer first = world.page(world.a, new Asked());
        Asked rest = new Asked().after(first.resumeAfter().utf8());
        return new Outcome(
                first.resumeAfter().isEmpty() ? names(first) : names(world.page(world.a, rest)), keys(10_002, 10_002));
    }

    /** What the query shows, a later read of the other owners has to show too. */
    private Outcome oneOwnerAloneHoldsAWrite() {
        world.w = 1;
        world.without(List.of(world.b, world.c), () -> world.put(keys(1, 1), "v"));
        List<String> shown = world.all(world.a, new Asked().blockingRepair());
        assertThat(shown).isEqualTo(keys(1, 1));
        world.cluster.node(world.a).disconnect();
        return new Outcome(world.all(world.b, new Asked()), shown);
    }

    private Outcome noKeyIsConfirmedByAllOwners() {
        world.put(keys(1, 70), "v");
        return new Outcome(allWithoutB(new Asked().blockingRepair()), keys(1, 70));
    }

    private Outcome allOwnersLosePowerBeforeAWriteIsSynced() {
        List<NodeId> owners = List.of(world.a, world.b, world.c);
        owners.forEach(owner -> world.cluster.node(owner).storage.holdSyncs());
        ClientCalls.begun(world.cluster.write(world.a, world.writing(name(1), "v")));
        world.cluster.deliver();
        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.d, new Asked().blockingRepair());
        world.cluster.pass(MOMENT);
        for (NodeId owner : owners) {
            world.cluster.node(owner).start();
            world.cluster.node(owner).storage.sync();
        }
        List<String> shown = world.awaited(query).join().match(QueryWorld::names, failure -> List.of());
        return new Outcome(world.all(world.d, new Asked()), shown);
    }
}
