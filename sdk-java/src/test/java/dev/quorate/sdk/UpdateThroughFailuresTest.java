package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When an update goes on by itself, and when it must not. */
class UpdateThroughFailuresTest {
    private static final Codec<SortedSet<String>> SETS = Codec.of(
            set -> String.join(",", set).getBytes(StandardCharsets.UTF_8),
            bytes -> new TreeSet<>(Arrays.asList(new String(bytes, StandardCharsets.UTF_8).split(","))));
    private static final Resolver<SortedSet<String>> UNION = Resolver.merging(UpdateThroughFailuresTest::union);
    private static final Codec<Integer> NUMBERS = Codec.of(
            number -> Integer.toString(number).getBytes(StandardCharsets.UTF_8),
            bytes -> Integer.parseInt(new String(bytes, StandardCharsets.UTF_8)));

    private static SortedSet<String> union(SortedSet<String> left, SortedSet<String> right) {
        SortedSet<String> both = new TreeSet<>(left);
        both.addAll(right);
        return both;
    }

    private static SortedSet<String> with(SortedSet<String> old, String element) {
        return union(old == null ? new TreeSet<>() : old, new TreeSet<>(List.of(element)));
    }

    /** The coordinator applies the first write and is gone before it answers. */
    private static AtomicInteger coordinatorDiesAtFirstWrite(FakeCluster cluster) {
        AtomicInteger writes = new AtomicInteger();
        cluster.nodes.forEach(node -> node.reaction = request -> {
            if (request.kind().equals("get") || writes.getAndIncrement() > 0) {
                return new FakeNode.Reaction.Serve();
            }
            cluster.nodes.forEach(each -> each.boot++);
            return new FakeNode.Reaction.ServeThenBreak();
        });
        return writes;
    }

    /** Makes an update whose first write gets no answer, in a client with an attempt timeout of 50 ms. */
    private static void addThroughSilence(
            FakeCluster cluster, QuorateClient client, AtomicInteger writes, String element) {
        CompletableFuture<?> update =
                inBackground(() -> client.bucket("default", SETS, UNION).update("k", old -> with(old, element)));
        ClientProbe probe = new ClientProbe(client);
        cluster.nodes.forEach(probe::awaitGreeting);
        probe.awaitCalls(1, call -> call.isWrite() && call.wasSent() && !call.awaitsWordOnDuplicates());
        await().until(() -> writes.get() == 1);
        cluster.time.advance(Duration.ofMillis(50));
        update.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMergeIsRepeatedAtAnotherNodeWhenItsCoordinatorDies(boolean keyExists) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<SortedSet<String>> sets = client.bucket("default", SETS, UNION);
            if (keyExists) {
                sets.put("k", new TreeSet<>(List.of("a")));
            }
            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);

            sets.update("k", old -> with(old, "b"));
            sets.updateAsync("k", old -> with(old, "c")).join();

            assertThat(writes).hasValue(3);
            assertThat(sets.get("k").value())
                    .isEqualTo(new TreeSet<>(keyExists ? List.of("a", "b", "c") : List.of("b", "c")));
        }
    }

    @Test
    void aMergeGoesOnWhenItsCoordinatorFallsSilent() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client =
                        cluster.builder().attemptTimeout(Duration.ofMillis(50)).build()) {
            AtomicInteger writes = new AtomicInteger();
            cluster.nodes.forEach(
                    node -> node.reaction = request -> request.kind().equals("put") && writes.getAndIncrement() == 0
                            ? new FakeNode.Reaction.Silence()
                            : new FakeNode.Reaction.Serve());

            addThroughSilence(cluster, client, writes, "a");

            assertThat(writes).hasValue(2);
        }
    }

    /**
     * Alice's node applies her write and says nothing. By the time she gives it up, Bob has read what she wrote and removed what was there
     * before: that must not come back with a repetition.
     */
    @Test
    void whatOthersRemovedMeanwhileStaysRemoved() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient bob = cluster.client()) {
            Bucket<SortedSet<String>> ofBob = bob.bucket("default", SETS, UNION);
            ofBob.put("k", new TreeSet<>(List.of("a")));
            AtomicInteger writes = new AtomicInteger();
            cluster.nodes.forEach(
                    node -> node.reaction = request -> request.kind().equals("put") && writes.getAndIncrement() == 0
                            ? new FakeNode.Reaction.ServeInSilence()
                            : new FakeNode.Reaction.Serve());
            RequestListener removal = new RequestListener() {
                @Override
                public void attemptFailed(Request request, QuorateException.Attempt attempt) {
                    if (attempt.possiblyApplied()) {
                        ofBob.update("k", old -> new TreeSet<>(old.tailSet("b")));
                    }
                }
            };
            try (QuorateClient alice = cluster.builder()
                    .attemptTimeout(Duration.ofMillis(50))
                    .listener(removal)
                    .build()) {
                addThroughSilence(cluster, alice, writes, "b");
            }
            assertThat(writes).hasValue(3);
            assertThat(ofBob.get("k").value()).containsExactly("b");
        }
    }

    /** A number that the resolver keeps and the change does not, and the other way round. */
    @Test
    void onlyWhatSurvivesBothItsChangeAndItsSiblingIsRepeated() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<Integer> largest = client.bucket("default", NUMBERS, Resolver.merging(Math::max));
            Bucket<Integer> sums = client.bucket("default", NUMBERS, Resolver.merging(Integer::sum));
            largest.put("k", 1);

            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);
            assertThat(catchThrowableOfType(QuorateException.class, () -> largest.update("k", old -> old + 1))
                            .outcomeUnknown())
                    .isTrue();
            assertThat(writes).hasValue(1);

            writes = coordinatorDiesAtFirstWrite(cluster);
            assertThat(catchThrowableOfType(QuorateException.class, () -> sums.update("k", old -> 7))
                            .outcomeUnknown())
                    .isTrue();
            assertThat(writes).hasValue(1);

            writes = coordinatorDiesAtFirstWrite(cluster);
            largest.update("k", old -> 9);
            assertThat(writes).hasValue(2);
            assertThat(largest.get("k").value()).isEqualTo(9);
        }
    }

    /** Its own first attempt is no reason to refuse the second. */
    @Test
    void whereDuplicatesAreAllowedANewKeySurvivesTheLossOfItsCoordinator() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            WriteOptions duplicates = WriteOptions.DEFAULT.withAllowDuplicates(true);
            Bucket<Integer> numbers = client.bucket("default", NUMBERS);
            coordinatorDiesAtFirstWrite(cluster);
            numbers.update("count".getBytes(), old -> old == null ? 1 : old + 1, ReadOptions.DEFAULT, duplicates);
            assertThat(cluster.nodes.get(0).store.values("count")).containsExactly("1", "1");

            coordinatorDiesAtFirstWrite(cluster);
            numbers.update("constant".getBytes(), old -> 7, ReadOptions.DEFAULT, duplicates);
            assertThat(cluster.nodes.get(0).store.values("constant")).containsExactly("7");
        }
    }

    @Test
    void aRepetitionThatFailsDoesNotHideThatTheFirstWriteMayHaveBeenApplied() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            AtomicInteger writes = new AtomicInteger();
            cluster.nodes.forEach(node -> node.reaction = request -> {
                if (request.kind().equals("put")) {
                    writes.incrementAndGet();
                    return new FakeNode.Reaction.ServeThenBreak();
                }
                return writes.get() == 0
                        ? new FakeNode.Reaction.Serve()
                        : FakeNode.refuse(Code.INVALID_ARGUMENT, "QUORUM_INVALID");
            });

            QuorateException failure = catchThrowableOfType(
                    QuorateException.class,
                    () -> client.bucket("default", SETS, UNION).update("k", old -> with(old, "a")));

            assertThat(writes).hasValue(1);
            assertThat(failure.outcomeUnknown()).isTrue();
            assertThat(failure.reason()).isEqualTo(QuorateException.Reason.CONNECTION_LOST);
            assertThat(failure.getSuppressed()).hasSize(1);
        }
    }

    /** Two siblings of one value would be counted twice. */
    @Test
    void aSumIsNotRepeated() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);
            Bucket<Integer> sums = client.bucket("default", NUMBERS, Resolver.merging(Integer::sum));

            QuorateException failure = catchThrowableOfType(
                    QuorateException.class, () -> sums.update("k", old -> old == null ? 1 : old + 1));

            assertThat(failure.outcomeUnknown()).isTrue();
            assertThat(writes).hasValue(1);
            assertThat(sums.get("k").value()).isEqualTo(1);
        }
    }

    @Test
    void withoutAResolverOnlyADeletionIsRepeated() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<Integer> numbers = client.bucket("default", NUMBERS);
            numbers.put("k", 1);
            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);
            assertThat(catchThrowableOfType(QuorateException.class, () -> numbers.update("k", old -> old + 1))
                            .outcomeUnknown())
                    .isTrue();
            assertThat(writes).hasValue(1);

            writes = coordinatorDiesAtFirstWrite(cluster);
            numbers.update("k", old -> null);

            assertThat(writes).hasValue(2);
            assertThat(numbers.get("k").isPresent()).isFalse();
        }
    }

    @Test
    void anUpdateGoesOnUntilItsDeadlineWhileTooFewReplicasAnswer() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            AtomicInteger requests = new AtomicInteger();
            cluster.nodes.get(0).reaction = request -> requests.getAndIncrement() % 8 < 7
                    ? FakeNode.refuse(Code.UNAVAILABLE, "QUORUM_NOT_MET")
                    : new FakeNode.Reaction.Serve();

            client.bucket("default", NUMBERS).update("k", old -> old == null ? 1 : old + 1);

            assertThat(requests).hasValue(16);
            assertThat(cluster.nodes.get(0).store.values("k")).containsExactly("1");
        }
    }

    /** Whether never written or deleted, and whatever context nodes give for an absent key. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoFirstUpdatesAtOneNodeLeaveOneValue(boolean contextsOfAbsentKeys) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient alice = cluster.client();
                QuorateClient bob = cluster.client()) {
            cluster.contextsOfAbsentKeys = contextsOfAbsentKeys;
            Bucket<String> ofAlice = alice.bucket("default", Codec.utf8());
            Bucket<String> ofBob = bob.bucket("default", Codec.utf8());
            ofBob.put("deleted", "v");
            ofBob.delete("deleted");
            for (String key : List.of("new", "deleted")) {
                AtomicInteger rounds = new AtomicInteger();
                ofAlice.update(key, old -> {
                    if (rounds.incrementAndGet() == 1) {
                        ofBob.update(key, none -> "b");
                    }
                    return old == null ? "first" : old + "+a";
                });
                assertThat(cluster.nodes.get(0).store.values(key)).containsExactly("b+a");
            }
        }
    }

    /** A coordinator that missed a deletion holds a value that no quorum shows. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatInsistsOnAValueThatNoReadShowsIsGivenTheContext(boolean deleted) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            if (deleted) {
                bucket.put("k", "v");
                bucket.delete("k");
            }
            cluster.nodes.get(0).reaction = request -> request.ifAbsent()
                    ? FakeNode.refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED")
                    : new FakeNode.Reaction.Serve();

            bucket.update("k", old -> old + "!");

            assertThat(cluster.nodes.get(0).store.values("k")).containsExactly("null!");
        }
    }
}
