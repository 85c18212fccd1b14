package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.outsider;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which replicas a coordinator asks when some are slow or have just come back. */
class SlowReplicasTest {
    /** Too short for a hedge. */
    private static final Duration SLOW = Duration.ofMillis(15);

    private final ManualCluster cluster = new ManualCluster(4, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @BeforeEach
    void settle() {
        cluster.pass(Duration.ofSeconds(40));
    }

    @Test
    void readsLeaveASlowReplicaAndReturnWhenItIsFastAgain() {
        assertThat(percentAnsweredBySecond(SLOW)).isBetween(1, 5);
        cluster.pass(Duration.ofSeconds(2));
        assertThat(percentAnsweredBySecond(Duration.ZERO)).isEqualTo(100);
    }

    @Test
    void theReadsOfABurstAskOnePeerAndSteadyReadsAskBoth() {
        List<String> keys = IntStream.range(0, 400)
                .mapToObj(number -> "k" + number)
                .filter(key -> cluster.owners(key).containsAll(cluster.owners("k")))
                .toList();
        var burst = keys.stream().map(key -> cluster.get(first, key, 2)).toList();
        cluster.deliver();
        assertThat(burst.stream()
                        .map(get -> answer(get).report().acknowledged())
                        .distinct())
                .hasSize(1);

        List<NodeId> asked = new ArrayList<>();
        for (String key : keys) {
            var get = cluster.get(first, key, 2);
            cluster.pass(Duration.ofMillis(10));
            asked.addAll(answer(get).report().acknowledged());
        }
        assertThat(asked).contains(second, third);
    }

    @Test
    void aSmallDifferenceChangesNothing() {
        assertThat(percentAnsweredBySecond(Duration.ofMillis(1))).isEqualTo(100);
    }

    @Test
    void readsLeaveAPausedReplicaBeforeItHasAnswered() {
        cluster.hold(message -> message.to().equals(second));
        var waiting = cluster.get(first, "k", 2);
        cluster.pass(Duration.ofMillis(5));
        var next = cluster.get(first, "k", 2);
        cluster.deliver();
        assertThat(waiting).isNotDone();
        assertThat(answer(next).report().acknowledged()).containsExactly(first, third);
    }

    @Test
    void aSlowReplicaThatHasJustComeBackServesWhenTheQuorumNeedsIt() {
        restart(second);
        cluster.node(third).disconnect();
        assertThat(percentAnsweredBySecond(SLOW)).isEqualTo(100);
    }

    @Test
    void inARollingRestartTheReplicaThatCameBackEarlierIsPreferred() {
        restart(third);
        cluster.pass(Duration.ofSeconds(15));
        restart(second);
        assertThat(percentOfKeysReadFromSecond()).isLessThan(5);
        cluster.pass(Duration.ofSeconds(15));
        assertThat(percentOfKeysReadFromSecond()).isBetween(15, 45);
        cluster.pass(Duration.ofSeconds(15));
        assertThat(percentOfKeysReadFromSecond()).isEqualTo(100);
    }

    @Test
    void forwardedReadsAndWritesAvoidAReturnedOwner() {
        restart(second);
        List<NodeId> readers = new ArrayList<>();
        List<NodeId> writers = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            var get = cluster.get(outsider(cluster, "k"), "k", 2);
            var put = cluster.write(outsider(cluster, "k"), ManualCluster.put("k", "v", Bytes.EMPTY));
            cluster.deliver();
            readers.add(answer(get).report().coordinator());
            writers.add(answer(put).report().coordinator());
        }
        assertThat(readers).containsOnly(first, third);
        assertThat(writers).containsOnly(first, third);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aCoordinatorThatIsCutOffRefusesAWaitingReadBeforeItsDeadline(int r) {
        cluster.lose(message -> message.from().equals(first) || message.to().equals(first));
        var get = cluster.get(first, "k", r);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(ClientCalls.failure(get).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    void allReadsThatAFreezeCatchesGoToAnotherReplicaThoughTheBudgetForHedgesIsSpent() {
        cluster.node(second).pause();
        var caught = IntStream.range(0, 200)
                .mapToObj(read -> cluster.get(first, "k", 2))
                .toList();
        cluster.pass(Duration.ofMillis(150));
        assertThat(cluster.node(first).count("reads_hedge_refused_total")).isPositive();
        assertThat(caught)
                .allSatisfy(
                        get -> assertThat(answer(get).report().acknowledged()).containsExactly(first, third));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForwardedRetryFindsItsFirstAttemptThoughTheSharesHaveChanged(boolean returnedBefore) {
        List<NodeId> coordinators = new ArrayList<>();
        for (int attempt = 1; attempt <= 2; attempt++) {
            if (returnedBefore == (attempt == 1)) {
                cluster.node(second).storage.fill(true);
                cluster.pass(Duration.ofSeconds(2));
                cluster.node(second).storage.fill(false);
                cluster.pass(Duration.ofSeconds(2));
            } else {
                cluster.pass(Duration.ofSeconds(attempt == 1 ? 0 : 32));
            }
            for (int id = 0; id < 9; id++) {
                var put = ClientCalls.write(
                        cluster, outsider(cluster, "k"), ClientCalls.identified("k", "v", "id" + id, attempt));
                coordinators.add(answer(put).report().coordinator());
            }
        }
        assertThat(coordinators.subList(9, 18)).isEqualTo(coordinators.subList(0, 9));
        assertThat(coordinators.contains(second)).isEqualTo(!returnedBefore);
    }

    @Test
    void aForwardedRetryFindsItsFirstAttemptThoughBetterOwnersHadRefusedThat() {
        cluster.node(second).storage.fill(true);
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(second).storage.fill(false);
        cluster.pass(Duration.ofSeconds(2));
        for (int id = 0; id < 9; id++) {
            for (int attempt = 1; attempt <= 2; attempt++) {
                cluster.node(first).storage.fill(attempt == 1);
                cluster.node(third).storage.fill(attempt == 1);
                var put = ClientCalls.write(
                        cluster, outsider(cluster, "k"), ClientCalls.withW("k", "v", "id" + id, attempt, 1));
                assertThat(answer(put).report().coordinator()).isEqualTo(second);
            }
        }
    }

    private void restart(NodeId node) {
        cluster.node(node).breakConnections();
        cluster.deliver();
        cluster.node(node).start();
        cluster.pass(Duration.ofSeconds(2));
    }

    /** A node on its ramp gets a share of the keys, not of the reads of each key. */
    private int percentOfKeysReadFromSecond() {
        List<String> keys = IntStream.range(0, 10_000)
                .mapToObj(number -> "k" + number)
                .filter(key -> cluster.owners(key).equals(cluster.owners("k")))
                .limit(100)
                .toList();
        int answered = 0;
        for (String key : keys) {
            var get = cluster.get(first, key, 2);
            cluster.deliver();
            answered += answer(get).report().acknowledged().contains(second) ? 1 : 0;
        }
        return answered;
    }

    private int percentAnsweredBySecond(Duration delay) {
        int answered = 0;
        for (int read = 0; read < 100; read++) {
            cluster.hold(message -> message.to().equals(second));
            var get = cluster.get(first, "k", 2);
            cluster.pass(delay);
            cluster.releaseAll();
            answered += answer(get).report().acknowledged().contains(second) ? 1 : 0;
        }
        return answered;
    }
}
