package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsRequest;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsResponse;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.admin.v1.RestoreClusterResponse.RestoredNode;
import dev.quorate.proto.admin.v1.StoreListing;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Has the nodes that wait restore a snapshot from their store, and follows their progress. The nodes go on without it. */
public final class ClusterRestore {
    /** The node that is asked reads the store, and then lets each other node try it. */
    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(10);

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

    /** A node closes its ports while it copies its tables and starts, whatever patience the operator has with missing ones. */
    private static final Duration START_PATIENCE = Duration.ofMinutes(2);

    private final WaitingNodes waiting;
    private final Consumer<String> progress;

    public ClusterRestore(List<Endpoint> endpoints, Duration timeout, Consumer<String> progress) {
        this.waiting = new WaitingNodes(endpoints, timeout, progress);
        this.progress = progress;
    }

    /** The contents of the store; empty if the node is a member, which answers on its admin port. */
    public Optional<StoreListing> stored() throws InterruptedException {
        ListStoredSnapshotsResponse response;
        try {
            response = ask(
                    stub -> stub.listStoredSnapshots(ListStoredSnapshotsRequest.getDefaultInstance()), Duration.ZERO);
        } catch (CommandFailure failure) {
            if (waiting.metMember()) {
                return Optional.empty();
            }
            // The next steps of a bootstrap do not fit here.
            throw failure.getCause() instanceof CommandFailure plain ? plain : failure;
        }
        if (response.hasProblem()) {
            throw StoreProblems.failure(response.getProblem());
        }
        return Optional.of(response.getListing());
    }

    /**
     * Returns when the restored cluster serves.
     *
     * @param patience runs only while nodes are missing or report a problem
     */
    public RestoreClusterResponse run(RestoreClusterRequest request, Duration patience) throws InterruptedException {
        RestoreClusterResponse state = step(request, patience);
        if (state.getRestored()) {
            progress.accept("the cluster is restored already, and keeps what was written since");
        }
        state.getWarningsList().forEach(warning -> progress.accept("warning: " + warning));
        if (!state.getRestored()) {
            progress.accept("each node fetches its part, and then refuses connections until it has started with it");
        }
        Duration forStart = Collections.max(List.of(patience, START_PATIENCE));
        long beganNanos = System.nanoTime();
        long soundAtNanos = beganNanos;
        long shownAtNanos = beganNanos;
        Map<String, RestoredNode> seenWell = new HashMap<>();
        while (!state.getRestored()) {
            remember(state, seenWell);
            long nanos = System.nanoTime();
            List<RestoredNode> stuck = state.getNodesList().stream()
                    .filter(node -> !node.getProblem().isEmpty()
                            && !request.getWithoutList().contains(node.getId()))
                    .toList();
            boolean mayBeStarting =
                    stuck.stream().allMatch(node -> node.getTotalBytes() == 0 && seenWell.containsKey(node.getId()));
            if (stuck.isEmpty()) {
                soundAtNanos = nanos;
            } else if (nanos - soundAtNanos > (mayBeStarting ? forStart : patience).toNanos()) {
                throw stuck(stuck);
            }
            if (nanos - shownAtNanos >= BETWEEN_LINES.toNanos()) {
                progress.accept(line(state, seenWell) + problems(stuck));
                shownAtNanos = nanos;
            }
            Thread.sleep(WaitingNodes.pauseMillis(nanos - beganNanos));
            state = next(request, state, forStart);
        }
        var unused = waiting.awaitService();
        return state;
    }

    private RestoreClusterResponse next(RestoreClusterRequest request, RestoreClusterResponse before, Duration patience)
            throws InterruptedException {
        try {
            return step(request, patience);
        } catch (CommandFailure failure) {
            // Only a member has the users of the snapshot, who need not include this caller.
            if (WaitingNodes.isClosed(failure)) {
                return before.toBuilder().setRestored(true).build();
            }
            throw failure;
        }
    }

    private RestoreClusterResponse step(RestoreClusterRequest request, Duration patience) throws InterruptedException {
        RestoreClusterResponse response = ask(stub -> stub.restoreCluster(request), patience);
        if (response.hasProblem()) {
            throw StoreProblems.failure(response.getProblem());
        }
        return response;
    }

    private <T> T ask(Function<FoundingServiceGrpc.FoundingServiceBlockingStub, T> call, Duration patience)
            throws InterruptedException {
        ClusterConnection.Call<T> patient = stubs -> call.apply(stubs.founding().withDeadlineAfter(ANSWER_LIMIT));
        return waiting.found(patient, patience, true).orElseThrow();
    }

    /** Notes each report without a problem by the node's id. A node that has started reports no sizes, so it keeps those that it had. */
    static void remember(RestoreClusterResponse state, Map<String, RestoredNode> earlier) {
        for (RestoredNode node : state.getNodesList()) {
            if (node.getProblem().isEmpty()) {
                earlier.merge(
                        node.getId(),
                        node,
                        (before, now) -> now.getFetched() && now.getTotalBytes() == 0
                                ? now.toBuilder()
                                        .setDoneBytes(before.getTotalBytes())
                                        .setTotalBytes(before.getTotalBytes())
                                        .build()
                                : now);
            }
        }
    }

    /** A node that is silent reports no sizes, so its earlier report counts. */
    static String line(RestoreClusterResponse state, Map<String, RestoredNode> earlier) {
        List<RestoredNode> nodes = state.getNodesList().stream()
                .map(node -> node.getTotalBytes() == 0 ? earlier.getOrDefault(node.getId(), node) : node)
                .toList();
        return "fetched "
                + Quantities.bytes(
                        nodes.stream().mapToLong(RestoredNode::getDoneBytes).sum()) + " of "
                + Quantities.bytes(
                        nodes.stream().mapToLong(RestoredNode::getTotalBytes).sum()) + "; "
                + nodes.stream().filter(RestoredNode::getFetched).count() + " of " + nodes.size() + " nodes are done";
    }

    private static String problems(List<RestoredNode> nodes) {
        return nodes.stream()
                .map(node -> "\n  " + node.getId() + " at " + node.getPeerAddress() + ": " + node.getProblem())
                .collect(Collectors.joining());
    }

    private static CommandFailure stuck(List<RestoredNode> nodes) {
        return new CommandFailure(
                ExitCode.UNAVAILABLE,
                "the restore waits for these nodes, and goes on by itself when they have their parts:"
                        + problems(nodes),
                "correct that, and run the same command again. If their parts or machines are lost, add --without "
                        + nodes.stream().map(RestoredNode::getId).collect(Collectors.joining(",")));
    }

    static JsonObject json(RestoreClusterResponse cluster) {
        JsonObject json = new JsonObject();
        json.addProperty("clusterId", cluster.getClusterId());
        json.addProperty("snapshot", cluster.getSnapshotName());
        json.add("nodes", Json.array(cluster.getNodesList(), node -> {
            JsonObject each = new JsonObject();
            each.addProperty("id", node.getId());
            each.addProperty("peerAddress", node.getPeerAddress());
            each.addProperty("rack", node.getRack());
            return each;
        }));
        json.add("warnings", Json.strings(cluster.getWarningsList()));
        return json;
    }
}
