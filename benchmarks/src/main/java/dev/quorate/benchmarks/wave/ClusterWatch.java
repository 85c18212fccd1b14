package dev.quorate.benchmarks.wave;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.AutoscaleServiceGrpc;
import dev.quorate.proto.admin.v1.GetAutoscaleRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks a running cluster about its nodes and their work. It follows the members, so all nodes that it began with may leave. */
public final class ClusterWatch implements AutoCloseable {
    private static final String WORK = "work_units_total";

    /** @param units since the node started, divided by its weight */
    record WorkDone(double units, long atNanos) {}

    private final List<Endpoint> seeds;
    private final Duration timeout;
    private final Consumer<String> progress;
    private @Nullable AdminConnection admin;
    // The client addresses of the members with status NORMAL.
    private List<String> staying = List.of();
    private boolean undecided;

    public ClusterWatch(List<Endpoint> seeds, Duration timeout, Consumer<String> progress) {
        this.seeds = seeds;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** @throws CommandFailure if no node answers; a later call may succeed */
    public ClusterSize look() {
        return ClusterSize.of(cluster(), decision());
    }

    /** By node, for those that own slots and are reachable. */
    public Map<String, WorkDone> workDone() {
        Map<String, WorkDone> done = new TreeMap<>();
        for (Member member : cluster().getMembersList()) {
            if (member.getSlots() > 0 && member.getReachable()) {
                String metrics = admin().callAt(
                                member.getAdminAddress(),
                                stubs -> stubs.node().getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance()))
                        .getText();
                double units = NodeMetrics.sum(metrics, WORK) / member.getWeight();
                done.put(member.getId(), new WorkDone(units, System.nanoTime()));
            }
        }
        return done;
    }

    private GetClusterResponse cluster() {
        GetClusterResponse cluster;
        try {
            cluster = ClusterChanges.cluster(admin());
        } catch (CommandFailure failure) {
            close();
            throw failure;
        }
        List<String> now = cluster.getMembersList().stream()
                .filter(member -> member.getStatus() == MemberStatus.MEMBER_STATUS_NORMAL)
                .map(Member::getClientAddress)
                .toList();
        if (!now.equals(staying)) {
            staying = now;
            close();
        }
        return cluster;
    }

    private @Nullable GetAutoscaleResponse decision() {
        try {
            GetAutoscaleResponse answer = admin().call(stubs -> AutoscaleServiceGrpc.newBlockingStub(stubs.channel())
                    .withDeadline(stubs.deadline())
                    .getAutoscale(GetAutoscaleRequest.getDefaultInstance()));
            undecided = false;
            return answer;
        } catch (CommandFailure refused) {
            if (!undecided) {
                progress.accept("the cluster does not say how many nodes it needs: " + refused.text());
            }
            undecided = true;
            return null;
        }
    }

    private AdminConnection admin() {
        if (admin == null) {
            Stream<Endpoint> members = staying.stream().map(seeds.get(0)::at);
            // Seeds first: the addresses that members publish need not be reachable from here.
            admin = AdminConnection.of(
                    Stream.concat(seeds.stream(), members).distinct().toList(), timeout);
        }
        return admin;
    }

    /** The next question connects again. */
    @Override
    public void close() {
        if (admin != null) {
            admin.close();
            admin = null;
        }
    }
}
