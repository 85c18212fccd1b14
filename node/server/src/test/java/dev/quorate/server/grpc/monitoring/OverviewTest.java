package dev.quorate.server.grpc.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.util.Durations;
import dev.quorate.core.health.ClusterFacts;
import dev.quorate.core.health.HealthCheck;
import dev.quorate.core.health.NodeReport;
import dev.quorate.core.membership.MemberView;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.ring.StagedReplicas;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.Limp;
import dev.quorate.proto.admin.v1.LinkLoad;
import dev.quorate.proto.admin.v1.LinkState;
import dev.quorate.proto.admin.v1.NodeFitness;
import dev.quorate.proto.admin.v1.NodeLoad;
import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.proto.admin.v1.ProblemSeverity;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OverviewTest {
    private static final List<NodeId> IDS = Stream.of(1, 2, 3).map(NodeId::new).toList();
    private static final RingState RING = RingState.of(SlotTable.of(
            1,
            1,
            IDS.stream()
                    .map(id -> new Member(id, 1, "dc1", "rack1", "host-" + id))
                    .toList(),
            List.of(IDS, IDS)));

    private final SortedMap<NodeId, NodeLoad> reports = new TreeMap<>();
    private final SortedMap<NodeId, MemberView> gossip = new TreeMap<>();
    private RingState ring = RING;
    private List<Bucket> buckets = List.of(new Bucket("carts", 2, 3, 2, 2, Bucket.BlindWrites.SIBLING));
    private List<NodeId> unjudged = List.of();
    private boolean isFresh;

    private static NodeLoad.Builder ready() {
        return NodeLoad.newBuilder().setState("READY");
    }

    private void report(int node, NodeLoad.Builder load) {
        reports.put(new NodeId(node), load.build());
    }

    private GetLoadResponse picture() {
        SortedMap<NodeId, NodeReport> ofHealth = new TreeMap<>();
        reports.forEach((id, load) -> ofHealth.put(id, HealthCodec.report(id, load)));
        ClusterFacts cluster = new ClusterFacts(
                IDS.get(0), ring, buckets, gossip, unjudged, isFresh, ofHealth, true, List.of(), List.of());
        return new Overview(cluster, List.copyOf(ring.active()), reports)
                .toMessage()
                .build();
    }

    private String stateOfThird() {
        return picture().getNodes(2).getState();
    }

    @Test
    void aHealthyClusterHasNoProblems() {
        IDS.forEach(id -> report(id.number(), ready()));
        assertThat(picture().getNodesList())
                .extracting(GetLoadResponse.Node::getState)
                .containsOnly("NORMAL");
        assertThat(picture().getProblemsList()).isEmpty();
    }

    private static NodeLoad.Builder watchingThird(boolean late) {
        return ready().setFitness(NodeFitness.newBuilder()
                .addWatchedPeers("n3")
                .addAllLatePeers(late ? List.of("n3") : List.of()));
    }

    @Test
    void aNodeIsLateOnlyIfMostOfItsWatchersAgree() {
        report(1, watchingThird(true));
        report(2, watchingThird(false));
        report(3, ready());
        assertThat(picture().getProblemsList()).isEmpty();

        report(2, watchingThird(true));
        assertThat(picture().getProblemsList())
                .extracting(Problem::getNodesList, Problem::getText)
                .containsExactly(
                        tuple(List.of("n3"), HealthCheck.NODE_LATE.problem().text()));
        assertThat(stateOfThird()).isEqualTo("NORMAL");
    }

    @Test
    void aNodeThatNamesItsCauseIsNotAlsoCalledLate() {
        report(1, watchingThird(true));
        report(2, watchingThird(true));
        report(3, ready().setFitness(NodeFitness.newBuilder().setLimp(Limp.getDefaultInstance())));
        assertThat(picture().getProblemsList()).isEmpty();
    }

    @Test
    void aNodeThatNoneReachesIsDownBeforeGossipSaysSo() {
        report(1, ready().addUnreachable("n3").putHints("n3", 1200));
        report(2, ready().addUnreachable("n3").putHints("n3", 4));
        gossip.put(
                IDS.get(2),
                new MemberView(IDS.get(2), MemberView.Verdict.ALIVE, 0, Duration.ofSeconds(2), List.of(), 0, null));
        assertThat(stateOfThird()).isEqualTo("DOWN");
        assertThat(picture().getNodes(2).getNote())
                .isEqualTo("It has been silent for 2 s. Other nodes hold 1,204 hints for it.");
        assertThat(picture().getProblemsList())
                .extracting(Problem::getName, Problem::getNodesList)
                .containsExactly(tuple("node_down", List.of("n3")));
    }

    @Test
    void aDeadNodeSaysWhetherCallsStillWork() {
        report(1, ready().addUnreachable("n3"));
        report(2, ready().addUnreachable("n3"));
        assertThat(picture().getProblems(0).getText()).endsWith("run 'kvctl cluster vacate n3'.");
        assertThat(picture().getProblems(0).getEffect()).startsWith("Reads and writes still work");

        buckets = List.of(buckets.get(0), new Bucket("orders", 3, 3, 1, 3, Bucket.BlindWrites.SIBLING));
        assertThat(picture().getProblems(0).getEffect()).startsWith("Calls fail for some keys of the bucket orders,");
    }

    @Test
    void aNodeThatHasJustResumedAccusesNoPeer() {
        isFresh = true;
        report(1, ready().addAllUnreachable(List.of("n2", "n3")).addAllUntried(List.of("n2", "n3")));
        assertThat(picture().getNodesList())
                .extracting(GetLoadResponse.Node::getCondition)
                .containsExactly("READY", "UNKNOWN", "UNKNOWN");
        assertThat(picture().getProblemsList())
                .extracting(Problem::getName, Problem::getNodesList)
                .containsExactly(tuple("node_connecting", List.of("n1")));
    }

    @Test
    void aMemberThatHasNeverBeenUpIsStartingUntilProbesFail() {
        report(1, ready().addUnreachable("n3"));
        report(2, ready().addUnreachable("n3"));
        gossip.put(
                IDS.get(2),
                new MemberView(IDS.get(2), MemberView.Verdict.LOCAL_UNREACHABLE, 0, null, List.of(), 0, null));
        unjudged = List.of(IDS.get(2));
        assertThat(stateOfThird()).isEqualTo("STARTING");
        assertThat(picture().getProblemsList()).extracting(Problem::getName).containsExactly("node_starting");

        unjudged = List.of();
        assertThat(stateOfThird()).isEqualTo("DOWN");
    }

    @Test
    void aNodeThatRefusesPutsIsFullForPeopleAndNormalForPrograms() {
        report(1, ready());
        report(2, ready());
        report(3, ready().addProblems(HealthCodec.message(HealthCheck.DISK_FULL.problem())));
        assertThat(picture().getNodes(2).getCondition()).isEqualTo("FULL");
        assertThat(stateOfThird()).isEqualTo("NORMAL");
        assertThat(picture().getProblems(0).getSeverity()).isEqualTo(ProblemSeverity.PROBLEM_SEVERITY_CRITICAL);
    }

    @Test
    @Tag("full")
    void theHintsOfANodeAreALowerBoundWhileAnotherIsSilent() {
        report(1, ready().addUnreachable("n2").addUnreachable("n3").putHints("n3", 7));
        assertThat(picture().getNodes(2).getNote()).isEqualTo("Other nodes hold at least 7 hints for it.");
    }

    @Test
    void aVacantMemberIsNotCalledDown() {
        ring = RING.edit().node(RING.node(IDS.get(2)).withoutDisk()).build();
        report(1, ready().addUnreachable("n3"));
        report(2, ready().addUnreachable("n3"));
        assertThat(stateOfThird()).isEqualTo("VACANT");
        assertThat(picture().getProblemsList()).isEmpty();
    }

    @Test
    void aNodeThatOthersReachIsNotDown() {
        report(1, ready().addUnreachable("n3"));
        report(2, ready());
        assertThat(stateOfThird()).isEqualTo("UNREACHABLE");
        report(1, ready());
        assertThat(stateOfThird()).as("an earlier release").isEqualTo("UNKNOWN");
    }

    @Test
    void theLossOfAQuorumComesFirst() {
        report(1, ready().addUnreachable("n2").addUnreachable("n3"));
        assertThat(picture().getProblems(0).getText())
                .startsWith("n1 cannot reach a majority of the replicas in 2 of 2 slots");
        assertThat(picture().getProblems(1).getNodesList()).containsExactly("n2", "n3");
    }

    @Test
    void addedReplicasCountOnlyWhenReadsUseThem() {
        report(1, ready().addUnreachable("n2").addUnreachable("n3"));
        Growth copying =
                new Growth(Growth.GrowthPhase.COPYING, ring.version().next().epoch(), 1, new TreeMap<>(), 0);
        ring = ring.edit().growth(copying).build();

        assertThat(picture().getReplicas()).isEqualTo(1);
        assertThat(picture().getProblems(0).getText()).doesNotContain("majority");

        ring = ring.edit()
                .growth(copying.switched(ring.version().next().epoch(), List.of()))
                .build();

        assertThat(picture().getReplicas()).isEqualTo(3);
        assertThat(picture().getProblems(0).getText()).contains("majority");
    }

    @Test
    void stagedReplicasWaitForACommit() {
        IDS.forEach(id -> report(id.number(), ready()));
        ring = ring.edit().stage(new StagedReplicas(5, new TreeMap<>())).build();

        assertThat(picture().getProblemsList()).extracting(Problem::getNext).containsExactly("kvctl cluster plan");
    }

    @Test
    void eventsOfSeveralNodesAreOneLineAfterTheConditions() {
        Problem.Builder slow = Problem.newBuilder().setText("slow");
        report(1, ready().addProblems(slow.setCount(2).setAgo(Durations.fromSeconds(40))));
        report(2, ready().addProblems(slow.setCount(5).setAgo(Durations.fromSeconds(3))));
        report(3, ready().addProblems(Problem.newBuilder().setText("full")));
        assertThat(picture().getProblemsList())
                .extracting(
                        Problem::getText,
                        Problem::getNodesList,
                        Problem::getCount,
                        problem -> problem.getAgo().getSeconds())
                .containsExactly(tuple("full", List.of("n3"), 0L, 0L), tuple("slow", List.of("n1", "n2"), 7L, 3L));
    }

    @Test
    void aLinkIsAsBadAsOnItsWorstNode() {
        LinkLoad.Builder west = LinkLoad.newBuilder().setName("west").setWaitingKeys(5);
        report(1, ready().addLinks(west.setState(LinkState.LINK_STATE_UP).setLag(Durations.fromSeconds(9))));
        report(
                2,
                ready().addLinks(west.setState(LinkState.LINK_STATE_CONNECTING).setLag(Durations.fromSeconds(1))));
        report(3, ready());
        assertThat(picture().getLinksList())
                .containsExactly(
                        west.setLag(Durations.fromSeconds(9)).setWaitingKeys(10).build());
    }
}
