package dev.quorate.cli.dev;

import dev.quorate.cli.cluster.StorageReport;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The condition of a node of a local cluster, seen from this machine.
 *
 * @param notes for the user: what the state does not tell, with the numbers and the next step
 * @param storage empty if the node gave no status
 */
record NodeCondition(ClusterFile.Node node, State state, List<String> notes, Optional<StorageReport> storage) {
    enum State {
        SERVING,
        /** Takes writes, and leaves reads to the other owners until it has compared its data with theirs. */
        RECOVERING,
        /** Serves clients, but its administration port does not answer. */
        UNKNOWN,
        /** The process runs but does not serve clients. */
        HANGING,
        PAUSED,
        DOWN
    }

    /** @param pausesRepeatedly then the node counts as paused only if it does not continue before the probe gives up */
    static NodeCondition of(ClusterFile.Node node, NodeProbe probe, boolean pausesRepeatedly) {
        if (LocalCluster.paused(node) && !(pausesRepeatedly && probe.serving(node))) {
            return new NodeCondition(node, State.PAUSED, List.of(), Optional.empty());
        }
        ProcessIdentity process = node.process();
        if (process != null && process.alive() && !process.sharesNetwork()) {
            return new NodeCondition(node, State.HANGING, List.of(elsewhere(node)), Optional.empty());
        }
        if (!probe.serving(node)) {
            List<String> notes = node.alive()
                    ? probe.departure(node).stream()
                            .map(departure -> departure.note(node))
                            .toList()
                    : List.of();
            return new NodeCondition(node, node.alive() ? State.HANGING : State.DOWN, notes, Optional.empty());
        }
        return serving(node, probe.status(node));
    }

    /** @param answer of the administration port of a node that serves clients; empty without one */
    static NodeCondition serving(ClusterFile.Node node, Optional<GetNodeStatusResponse> answer) {
        List<String> notes = new ArrayList<>();
        if (!node.alive()) {
            notes.add(node.id() + " runs as a process that 'kvctl dev' did not start or cannot see, and does not stop");
        }
        if (answer.isEmpty()) {
            notes.add(silent(node));
            return new NodeCondition(node, State.UNKNOWN, List.copyOf(notes), Optional.empty());
        }
        GetNodeStatusResponse status = answer.get();
        boolean recovering = recovering(status);
        if (recovering) {
            notes.add(node.id() + " " + progress(status));
        }
        StorageReport storage = new StorageReport(status);
        notes.addAll(storage.notes(node.id()));
        return new NodeCondition(
                node, recovering ? State.RECOVERING : State.SERVING, List.copyOf(notes), Optional.of(storage));
    }

    /** Why the node refuses writes; empty while it takes them. */
    String storageProblem() {
        return storage.map(report -> report.status().getStorageProblem()).orElse("");
    }

    static String silent(ClusterFile.Node node) {
        return node.id() + " serves clients, but does not answer at its administration port " + node.adminAddress()
                + ". It may be recovering, or its disk may be full";
    }

    static String elsewhere(ClusterFile.Node node) {
        return node.id() + " runs in another network namespace, such as a container, and cannot be reached at "
                + node.clientAddress() + " from here. Use kvctl there, or stop the node with 'kvctl dev down'";
    }

    /** Whether the node needs neither time nor repair. */
    boolean sound() {
        return state == State.SERVING && storageProblem().isEmpty();
    }

    static boolean recovering(GetNodeStatusResponse status) {
        return status.getState().equals("RECOVERING");
    }

    /** What a recovering node still has to do, how long it takes, and for which nodes it waits. */
    static String progress(GetNodeStatusResponse status) {
        if (status.hasRecovery()) {
            return ClusterChanges.words(status.getRecovery());
        }
        return status.getVotingProblem().isEmpty()
                ? "does not answer reads of some slots yet; see 'kvctl repair status'"
                : status.getVotingProblem();
    }
}
