package dev.quorate.cli.snapshot;

import dev.quorate.cli.backup.Workers;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.AwaitStoreJobResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.admin.v1.StoreListing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs one command's jobs on the members' store. Closing it ends them, and frees the members for the next command. */
@SuppressWarnings("try")
final class StoreNodes implements AutoCloseable {
    private static final long PAUSE_MILLIS = 500;
    private static final int MOST_THREADS = 1024;

    /** If so many members in a row cannot use the store, the cause is not theirs. */
    private static final int MOST_STORE_FAILURES = 2;

    /** Of one step on several members. */
    record Outcomes<T>(SortedMap<String, T> results, SortedMap<String, CommandFailure> failures) {}

    private interface NodeStep<T> {
        T on(String id) throws InterruptedException;
    }

    private final SortedMap<String, StoreNode> nodes = SnapshotNames.byNode();
    private final SortedMap<String, CommandFailure> unreserved = SnapshotNames.byNode();

    private final String clusterId;
    private final Consumer<String> progress;

    StoreNodes(GlobalOptions options, GetClusterResponse cluster, Consumer<String> progress) {
        String command = StoreNode.newId();
        this.clusterId = cluster.getClusterId();
        this.progress = progress;
        try (SnapshotNodes members = new SnapshotNodes(options, cluster, progress)) {
            members.all().forEach(id -> nodes.put(id, new StoreNode(members.endpoint(id), options.timeout(), command)));
        }
    }

    static StoreNodes of(GlobalOptions options, Consumer<String> progress) {
        return new StoreNodes(options, AdminConnection.once(options, ClusterChanges::cluster), progress);
    }

    List<String> all() {
        return List.copyOf(nodes.keySet());
    }

    /** Reserves the members that answer. All commands take them in the same order, so two of them never wait for each other. */
    void reserve(Duration patience) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        for (String id : nodes.keySet()) {
            for (int round = 0; isBusy(id); round++) {
                if (System.nanoTime() - giveUpAtNanos > 0) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE,
                            "another command has used the store on " + id + " for " + DurationConverter.text(patience)
                                    + ", so nothing was done",
                            "run this one again when that has ended");
                }
                if (round == 0) {
                    progress.accept("waiting for another command that uses the store on " + id);
                }
                Thread.sleep(PAUSE_MILLIS * Math.min(round + 1, 10));
            }
        }
    }

    private boolean isBusy(String id) {
        try {
            return !node(id).reserve();
        } catch (CommandFailure failure) {
            unreserved.put(id, failure);
            return false;
        }
    }

    private StoreNode node(String id) {
        CommandFailure earlier = unreserved.get(id);
        StoreNode node = nodes.get(id);
        if (earlier != null) {
            throw earlier;
        }
        if (node == null) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE, "it has joined since the command began", "run the command again");
        }
        return node;
    }

    StoreJobResult onAny(StartStoreJobRequest.Builder job, String otherwise) throws InterruptedException {
        return onAny(nodes.keySet(), job, otherwise);
    }

    /**
     * Runs the job on the first of these members that can.
     *
     * @param otherwise begins the message of a failure
     */
    StoreJobResult onAny(Collection<String> members, StartStoreJobRequest.Builder job, String otherwise)
            throws InterruptedException {
        return firstSuccess(members, job, otherwise, failure -> false).getValue();
    }

    StoreListing listing() throws InterruptedException {
        return onAny(listJob(), "the store cannot be listed").getListing();
    }

    /**
     * Runs the job on the first member that can look for that snapshot in the cluster's own folder, and on no other.
     *
     * @param ifUnknown begins the message in place of {@code otherwise} if the job may have done its work
     */
    StoreJobResult atMostOnce(String snapshot, StartStoreJobRequest.Builder job, String otherwise, String ifUnknown)
            throws InterruptedException {
        // A verification of no parts reads only the marker. A list would need the right to read other clusters'
        // folders.
        StartStoreJobRequest.Builder probe = StartStoreJobRequest.newBuilder();
        probe.getVerifyBuilder().getChoiceBuilder().setSnapshot(snapshot).setClusterId(clusterId);
        String member = firstSuccess(nodes.keySet(), probe, otherwise, StoreNodes::isDefinite)
                .getKey();
        Outcomes<StoreJobResult> outcome = onEach(List.of(member), "read", any -> job);
        CommandFailure failure = outcome.failures.get(member);
        if (failure != null) {
            throw failure(failure.exitCode(), isDefinite(failure) ? otherwise : ifUnknown, outcome.failures);
        }
        return Objects.requireNonNull(outcome.results.get(member));
    }

    /** Whether the node itself has reported it, and not for want of an answer from the store. */
    private static boolean isDefinite(CommandFailure failure) {
        return failure.getCause() == null && failure.exitCode() != ExitCode.UNAVAILABLE;
    }

    private static StartStoreJobRequest.Builder listJob() {
        return StartStoreJobRequest.newBuilder().setList(StartStoreJobRequest.ListJob.getDefaultInstance());
    }

    /** @param accepted the failures that count as an empty result */
    private Map.Entry<String, StoreJobResult> firstSuccess(
            Collection<String> members,
            StartStoreJobRequest.Builder job,
            String otherwise,
            Predicate<CommandFailure> accepted)
            throws InterruptedException {
        SortedMap<String, CommandFailure> failures = SnapshotNames.byNode();
        int storeFailures = 0;
        for (String id : members) {
            Outcomes<StoreJobResult> outcome = onEach(List.of(id), "read", any -> job);
            CommandFailure failure = outcome.failures.get(id);
            if (failure == null) {
                return Map.entry(id, Objects.requireNonNull(outcome.results.get(id)));
            }
            if (accepted.test(failure)) {
                return Map.entry(id, StoreJobResult.getDefaultInstance());
            }
            failures.put(id, failure);
            // A node's own report has no cause.
            if (failure.getCause() == null
                    && (failure.exitCode() != ExitCode.UNAVAILABLE || ++storeFailures == MOST_STORE_FAILURES)) {
                break;
            }
        }
        throw failure(Objects.requireNonNull(failures.get(failures.lastKey())).exitCode(), otherwise, failures);
    }

    /** @param verb for the lines of progress, such as "stored" */
    Outcomes<StoreJobResult> onEach(
            Collection<String> members, String verb, Function<String, StartStoreJobRequest.Builder> job)
            throws InterruptedException {
        return atOnce(members, () -> line(members, verb), id -> node(id).run(job.apply(id)));
    }

    private <T> Outcomes<T> atOnce(Collection<String> members, Supplier<String> line, NodeStep<T> step)
            throws InterruptedException {
        Outcomes<T> outcomes = new Outcomes<>(
                new ConcurrentSkipListMap<>(SnapshotNames.BY_NUMBER),
                new ConcurrentSkipListMap<>(SnapshotNames.BY_NUMBER));
        Supplier<String> waiting = () -> members.stream()
                .filter(id -> !outcomes.results.containsKey(id) && !outcomes.failures.containsKey(id))
                .collect(Collectors.joining(", ", line.get() + "waiting for ", ""));
        try {
            new Workers(Math.max(1, Math.min(members.size(), MOST_THREADS)), progress)
                    .run(List.copyOf(members), waiting, id -> {
                        try {
                            outcomes.results.put(id, step.on(id));
                        } catch (CommandFailure failure) {
                            outcomes.failures.put(id, failure);
                        }
                    });
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return outcomes;
    }

    private String line(Collection<String> members, String verb) {
        List<AwaitStoreJobResponse> all = nodes.entrySet().stream()
                .filter(node -> members.contains(node.getKey()))
                .map(node -> node.getValue().progress())
                .toList();
        long totalBytes =
                all.stream().mapToLong(AwaitStoreJobResponse::getTotalBytes).sum();
        return totalBytes == 0
                ? ""
                : verb + " "
                        + Quantities.bytes(all.stream()
                                .mapToLong(AwaitStoreJobResponse::getDoneBytes)
                                .sum()) + " of " + Quantities.bytes(totalBytes) + "; ";
    }

    /** With a line for each member, and each of their next steps once. */
    static CommandFailure failure(ExitCode code, String summary, Map<String, CommandFailure> failures) {
        SortedMap<String, String> causes = SnapshotNames.byNode();
        failures.forEach((id, failure) -> causes.put(id, failure.text()));
        String steps = failures.values().stream()
                .map(failure -> Objects.requireNonNullElse(failure.nextStep(), "run the command again"))
                .distinct()
                .collect(Collectors.joining("; "));
        return new CommandFailure(code, summary + ":" + SnapshotNames.lines(causes), steps);
    }

    @Override
    public void close() throws InterruptedException {
        // A member that does not hear this cleans up by itself.
        var unused = atOnce(
                nodes.keySet(),
                () -> "cleaning up; ",
                id -> Objects.requireNonNull(nodes.get(id)).release());
    }
}
