package dev.quorate.simulation;

import static dev.quorate.core.Seeds.rounds;
import static dev.quorate.simulation.OperatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.simulation.SteadyClients.Request;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.SimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How many requests a fault may fail, and for how long. Tests with real processes cannot tell, since a busy machine fails requests too. */
@Tag("full")
class FailedRequestsTest {
    private static final long MOST_FAILURES_OF_A_CLIENT = 3;
    private static final Duration UNTIL_NOTICED = Duration.ofSeconds(2);
    private static final double ABOUT_100_MS = 0.65;

    private final OperatedCluster operated = OperatedCluster.start(1, 1);
    private final SimCluster cluster = operated.cluster();
    private SteadyClients clients;

    @BeforeEach
    void noRequestFailsInAQuietCluster() {
        clients = new SteadyClients(operated.fleet());
        operated.pass(1);
        assertNoneFailed();
    }

    @Test
    void aKillFailsAFewRequestsForAMomentAndTheStartFailsNone() {
        cluster.kill(2);
        operated.pass(4);
        assertFewFailedAtFirst();

        cluster.revive(2);
        operated.pass(3);
        assertNoneFailed();
    }

    @Test
    void theStartOfAWipedNodeFailsNoRequest() {
        cluster.kill(2);
        cluster.wipe(2);
        operated.pass(3);
        assertFewFailedAtFirst();

        cluster.revive(2);
        operated.pass(4);
        assertNoneFailed();
    }

    @ParameterizedTest
    @EnumSource(names = {"PAUSE", "CUT_FROM_PEERS"})
    void aSilentNodeFailsAFewRequestsForAMoment(Fault.Kind kind) {
        cluster.inflict(new Fault(0, kind, 0, 5 * SECOND, 2, 2, 0, 1, 0));
        operated.pass(5);
        assertFewFailedAtFirst();

        operated.pass(3);
        assertFewFailedAtFirst();
    }

    /** A client that follows no shares may stay at the first node, so that has the fault too. */
    @ParameterizedTest
    @CsvSource({"STALLED_DISK, 1", "STALLED_DISK, 2", "SLOW_SYNCS, 1", "SLOW_LINKS, 1", "SHORT_PAUSES, 2"})
    void aLimpingNodeFailsNoRequestInAnyTypeOfBucket(Fault.Kind kind, int node) {
        EveryKindOfWrite writes = new EveryKindOfWrite(operated);
        cluster.inflict(new Fault(0, kind, 0, 600 * SECOND, node, node, 0, ABOUT_100_MS, 0));
        for (int key = 0; key < rounds(4); key++) {
            writes.assertAllSucceed(Bytes.utf8("k" + key));
        }
        operated.pass(3);
        assertNoneFailed();
    }

    @Test
    void aRollingRestartFailsNoRequest() {
        for (int node = 2; node <= 4; node++) {
            long boot = cluster.process(node).greetedBoot();
            cluster.inflict(new Fault(node, Fault.Kind.GRACEFUL_RESTART, 0, SECOND, node, node, 0, 1, 0));
            operated.pass(4);
            assertThat(cluster.process(node).greetedBoot()).isGreaterThan(boot);
        }
        assertNoneFailed();
    }

    @Test
    void noRequestFailsWhileNodesJoinLeaveAndGetOtherWeights() {
        move(new StagedChange.Join(), 5);
        move(new StagedChange.Leave(), 2);
        move(new StagedChange.Weight(2), 3);
        assertNoneFailed();
    }

    @Test
    void noRequestFailsWhileADeadNodeIsReplaced() {
        cluster.kill(2);
        operated.pass(3);
        assertFewFailedAtFirst();

        move(new StagedChange.Replace(null, false), 2);
        assertNoneFailed();
    }

    private void move(StagedChange change, int node) {
        operated.commit(change, node);
        assertThat(cluster.ring().latest().moves()).isNotEmpty();
        Optional<String> left = operated.fleet()
                .world()
                .passWhile(
                        () -> cluster.ring().latest().moves().stream()
                                .findFirst()
                                .map(Object::toString),
                        SECOND / 10,
                        120 * SECOND);
        assertThat(left).isEmpty();
        operated.pass(1);
    }

    private void assertNoneFailed() {
        assertThat(clients.take()).isNotEmpty().filteredOn(Request::failed).isEmpty();
    }

    private void assertFewFailedAtFirst() {
        List<Request> requests = clients.take();
        assertThat(requests)
                .filteredOn(request -> request.ended().compareTo(UNTIL_NOTICED) > 0)
                .isNotEmpty()
                .filteredOn(Request::failed)
                .as("late failures")
                .isEmpty();
        assertThat(requests.stream()
                        .filter(Request::failed)
                        .collect(Collectors.groupingBy(Request::client, Collectors.counting()))
                        .values())
                .as("failures of each client")
                .allMatch(failures -> failures <= MOST_FAILURES_OF_A_CLIENT);
    }
}
