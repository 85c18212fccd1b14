package dev.quorate.cli.snapshot;

import dev.quorate.cli.backup.Workers;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.ExpectedNode;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.ListSnapshotsRequest;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.SnapshotServiceGrpc;
import dev.quorate.proto.admin.v1.StoredSnapshot;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Calls the snapshot service of many members at once. The failure of a member is part of the result, so that the others go on. */
final class SnapshotNodes implements AutoCloseable {
    /**
     * A node answers these calls one after the other, and may have to delete many large files first. The limit is half of the time after which the other
     * nodes discard parts that nobody awaits.
     */
    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(5);

    private static final int MOST_THREADS = 256;

    private final Endpoint known;
    private final ExpectedNode expected;
    private final Duration timeout;
    private final Consumer<String> progress;
    private final SortedMap<String, String> addresses = SnapshotNames.byNode();

    /** One for each member, since a connection serves one thread at a time. */
    private final Map<String, ClusterConnection> connections = new ConcurrentHashMap<>();

    /** @param problems why the other nodes gave no answer */
    record Answers<T>(SortedMap<String, T> given, SortedMap<String, String> problems) {}

    SnapshotNodes(GlobalOptions options, GetClusterResponse cluster, Consumer<String> progress) {
        this.known = Endpoint.of(options).get(0);
        this.expected = ExpectedNode.of(cluster.getClusterId());
        this.timeout = options.timeout();
        this.progress = progress;
        cluster.getMembersList().stream()
                .filter(member -> ClusterChanges.takesPart(member) && !member.getVacant())
                .forEach(member -> addresses.put(member.getId(), member.getAdminAddress()));
    }

    /** The members that have a disk. */
    List<String> all() {
        return List.copyOf(addresses.keySet());
    }

    /** The machine of a member that has answered. */
    String host(String node) {
        return endpoint(node).host();
    }

    Endpoint endpoint(String node) {
        return known.at(Objects.requireNonNull(addresses.get(node))).expecting(expected);
    }

    Answers<ListSnapshotsResponse> list(Collection<String> nodes) throws InterruptedException {
        return ask(nodes, "list the parts", stub -> stub.listSnapshots(ListSnapshotsRequest.getDefaultInstance()));
    }

    /** The parts with that name, of the nodes that have one. */
    static SortedMap<String, StoredSnapshot> named(String name, Answers<ListSnapshotsResponse> listed) {
        SortedMap<String, StoredSnapshot> parts = SnapshotNames.byNode();
        listed.given()
                .forEach((node, list) -> list.getSnapshotsList().stream()
                        .filter(part -> part.getName().equals(name))
                        .forEach(part -> parts.put(node, part)));
        return parts;
    }

    /** @param task completes "waiting for n2 to" */
    <T> Answers<T> ask(
            Collection<String> nodes, String task, Function<SnapshotServiceGrpc.SnapshotServiceBlockingStub, T> call)
            throws InterruptedException {
        SortedMap<String, T> given = new ConcurrentSkipListMap<>(SnapshotNames.BY_NUMBER);
        SortedMap<String, String> problems = new ConcurrentSkipListMap<>(SnapshotNames.BY_NUMBER);
        Supplier<String> waiting = () -> nodes.stream()
                .filter(node -> !given.containsKey(node) && !problems.containsKey(node))
                .collect(Collectors.joining(", ", "waiting for ", " to " + task));
        try {
            new Workers(Math.max(1, Math.min(nodes.size(), MOST_THREADS)), progress)
                    .run(List.copyOf(nodes), waiting, node -> {
                        try {
                            given.put(node, callOne(node, call));
                        } catch (CommandFailure failure) {
                            problems.put(node, failure.text());
                            disconnect(node);
                        }
                    });
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new Answers<>(given, problems);
    }

    private <T> T callOne(String node, Function<SnapshotServiceGrpc.SnapshotServiceBlockingStub, T> call) {
        Duration limit = timeout.compareTo(ANSWER_LIMIT) > 0 ? timeout : ANSWER_LIMIT;
        ClusterConnection connection =
                connections.computeIfAbsent(node, none -> new ClusterConnection(List.of(endpoint(node)), timeout));
        return connection.call(ClusterConnection.Effect.READS, stubs -> {
            try {
                return call.apply(stubs.snapshots().withDeadlineAfter(limit));
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE, "no answer within " + DurationConverter.text(limit), null, failed);
                }
                throw failed;
            }
        });
    }

    /** A channel that has failed would refuse the next call without trying. */
    private void disconnect(String node) {
        ClusterConnection connection = connections.remove(node);
        if (connection != null) {
            connection.close();
        }
    }

    @Override
    public void close() {
        addresses.keySet().forEach(this::disconnect);
    }
}
