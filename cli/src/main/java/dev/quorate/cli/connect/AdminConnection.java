package dev.quorate.cli.connect;

import dev.quorate.cli.connect.ClusterConnection.Call;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Calls administration services. It finds their addresses through the client address of any node, the only one that users need to know. */
public final class AdminConnection implements AutoCloseable {
    private final Topology topology;
    private final ClusterConnection admin;

    private AdminConnection(Topology topology, ClusterConnection admin) {
        this.topology = topology;
        this.admin = admin;
    }

    public static AdminConnection of(GlobalOptions options) {
        return of(Endpoint.of(options), options.timeout());
    }

    /** @param clientAddresses of any nodes of the cluster */
    public static AdminConnection of(List<Endpoint> clientAddresses, Duration timeout) {
        return of(clientAddresses, timeout, ClusterConnection::topology);
    }

    /** For the commands that show and raise a level which is too low for all others. */
    public static AdminConnection atAnyLevel(GlobalOptions options) {
        return of(Endpoint.of(options), options.timeout(), ClusterConnection::topologyOfAnyLevel);
    }

    private static AdminConnection of(
            List<Endpoint> clientAddresses, Duration timeout, Function<ClusterConnection, Topology> ask) {
        Topology topology;
        try (ClusterConnection clients = new ClusterConnection(clientAddresses, timeout)) {
            topology = ask.apply(clients);
        }
        // Reachable nodes first: each node that is down would cost a timeout.
        List<Endpoint> endpoints = topology.getNodesList().stream()
                .sorted(Comparator.comparing(node -> !node.getReachable()))
                .map(node -> member(clientAddresses.get(0), topology, node.getAdminAddress()))
                .flatMap(Optional::stream)
                .toList();
        if (endpoints.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "the cluster does not publish its administration addresses", null);
        }
        return new AdminConnection(topology, ClusterConnection.toAdminAddresses(endpoints, timeout));
    }

    /** Empty for an invalid address, so that one member with such an address does not prevent calls to the others. */
    private static Optional<Endpoint> member(Endpoint known, Topology topology, String adminAddress) {
        try {
            return Optional.of(known.at(adminAddress).expecting(ExpectedNode.of(topology.getClusterId())));
        } catch (CommandFailure unusable) {
            return Optional.empty();
        }
    }

    /** Does the work over a connection of its own. */
    public static <T> T once(GlobalOptions options, Function<AdminConnection, T> work) {
        try (AdminConnection admin = of(options)) {
            return work.apply(admin);
        }
    }

    public Topology topology() {
        return topology;
    }

    public <T> T call(Call<T> call) {
        return admin.call(Effect.READS, call);
    }

    /** As {@link #call}, for requests that change the cluster. */
    public <T> T change(Call<T> call) {
        return admin.call(Effect.CHANGES, call);
    }

    /** @param whenUnknown the next step after a failure that leaves open whether the change was made */
    public <T> T change(Call<T> call, String whenUnknown) {
        try {
            return change(call);
        } catch (CommandFailure failure) {
            if (failure.nothingDone()) {
                throw failure;
            }
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.text(),
                    "the change may or may not have been made: " + whenUnknown,
                    failure);
        }
    }

    /** As {@link #call}, to the member with this administration address only. */
    public <T> T callAt(String address, Call<T> call) {
        return admin.callAt(
                admin.endpoints().get(0).at(address).expecting(ExpectedNode.of(topology.getClusterId())),
                Effect.READS,
                call);
    }

    /** A node that did not answer. */
    public record Silent(String node, String problem) {}

    /**
     * Asks all members but the vacant ones.
     *
     * @param answers receives the id and the answer of each node that gives one
     */
    public <T> List<Silent> askAll(Call<T> call, BiConsumer<String, T> answers) {
        List<Silent> silent = new ArrayList<>();
        boolean mayHaveVacancies = !topology.getNodesList().stream().allMatch(Topology.Node::getReachable);
        List<String> vacant = mayHaveVacancies ? ClusterChanges.vacant(this) : List.of();
        for (Topology.Node node : topology.getNodesList()) {
            if (vacant.contains(node.getId())) {
                continue;
            }
            try {
                answers.accept(node.getId(), callAt(node.getAdminAddress(), call));
            } catch (CommandFailure failure) {
                silent.add(new Silent(node.getId(), failure.text()));
            }
        }
        return silent;
    }

    @Override
    public void close() {
        admin.close();
    }
}
