package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.rpc.Code;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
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

    /** The first write could appear as a sibling when its node returns, also after a later delete. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpdateWhoseCoordinatorDiesHasAnUnknownOutcome(boolean keyExists) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<SortedSet<String>> sets = client.bucket("default", SETS, UNION);
            if (keyExists) {
                sets.put("k", new TreeSet<>(List.of("a")));
            }
            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);

            QuorateException failure =
                    catchThrowableOfType(QuorateException.class, () -> sets.update("k", old -> with(old, "b")));

            assertThat(failure.outcomeUnknown()).isTrue();
            assertThat(writes).hasValue(1);
        }
    }

    @Test
    void anUpdateOfAMapWhoseCoordinatorDiesHasAnUnknownOutcome() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            AtomicInteger writes = coordinatorDiesAtFirstWrite(cluster);

            QuorateException failure = catchThrowableOfType(
                    QuorateException.class,
                    () -> client.bucket("default", MergedType.map()).update("k", old -> Map.of("city", "Oslo")));

            assertThat(failure.outcomeUnknown()).isTrue();
            assertThat(writes).hasValue(1);
        }
    }

    @Test
    void theSameCoordinatorSettlesAnUpdateAfterABrokenConnection() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            AtomicInteger writes = new AtomicInteger();
            cluster.nodes.forEach(
                    node -> node.reaction = request -> request.kind().equals("put") && writes.getAndIncrement() == 0
                            ? new FakeNode.Reaction.Break()
                            : new FakeNode.Reaction.Serve());

            client.bucket("default", SETS, UNION).update("k", old -> with(old, "a"));

            assertThat(cluster.nodes.stream().map(node -> node.count("put"))).containsExactlyInAnyOrder(2L, 0L, 0L);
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
        }
    }

    @Test
    void onlyADeletionIsRepeatedAtAnotherNode() throws Exception {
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

    /** Whether never written or deleted. */
    @Test
    void twoFirstUpdatesAtOneNodeLeaveOneValue() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient alice = cluster.client();
                QuorateClient bob = cluster.client()) {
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
