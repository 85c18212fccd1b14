package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.kv.v1.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * Gives the buckets that a restore or a copy has filled the indexes of their originals. That comes after the last key, so that no index refuses a value
 * which is older than itself. It adds whichever are missing, so a run needs no memory of an interrupted one.
 */
public final class CarriedIndexes {
    @Option(names = "--no-indexes", description = "Create no indexes.")
    private boolean disabled;

    /** By the name of the bucket that gets them. */
    private final Map<String, List<Index>> wanted = new TreeMap<>();

    private final List<BucketIndex> begun = new ArrayList<>();
    private final List<String> mismatches = new ArrayList<>();

    public boolean isDisabled() {
        return disabled;
    }

    /** Call before the first write, since it fails if the target cannot have indexes. */
    public void plan(Bucket original, String name, Topology target) {
        if (disabled || original.getIndexesCount() == 0) {
            return;
        }
        if (!Levels.allowIndexes(target)) {
            throw CommandFailure.precondition(
                    original.getName() + " has indexes, which a cluster of level " + target.getLevel()
                            + " cannot have; nothing was written",
                    "upgrade all its nodes, and run 'kvctl cluster upgrade'; or add --no-indexes");
        }
        wanted.put(name, IndexSpec.definitions(original));
    }

    public boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** Begins the builds. An index that exists stays as it is. */
    public void create(AdminConnection admin, Pace pace, Consumer<String> messages) throws InterruptedException {
        for (Map.Entry<String, List<Index>> bucket : wanted.entrySet()) {
            List<Bucket> buckets = pace.patiently(() -> BucketChanges.list(admin));
            for (Index index : bucket.getValue()) {
                BucketIndex present = BucketIndex.find(buckets, bucket.getKey(), index.getName())
                        .orElse(null);
                if (present == null) {
                    BucketIndex created = pace.patiently(() -> BucketIndex.create(admin, bucket.getKey(), index));
                    messages.accept("created the " + created + ": " + IndexSpec.fields(index));
                    begun.add(created);
                } else if (IndexSpec.definition(present.index()).equals(index)) {
                    begun.add(present);
                } else {
                    mismatches.add("the " + present + " keeps " + IndexSpec.fields(present.index())
                            + ", and the original has " + IndexSpec.fields(index));
                }
            }
        }
    }

    /** Returns when all reachable nodes know that the indexes are ready, and fails if an obstacle outlasts the retries, or if a name belongs to another index. */
    public void awaitReady(AdminConnection admin, GlobalOptions options, Pace pace, Consumer<String> messages)
            throws InterruptedException {
        for (BucketIndex index : begun) {
            try {
                IndexText.skippedNote(new BuildWait(admin, options, pace, BuildWait.AtObstacle.FAIL).await(index))
                        .ifPresent(messages);
            } catch (CommandFailure failure) {
                throw new CommandFailure(
                        ExitCode.PARTIAL,
                        failure.text() + "\nthe writing of keys has ended, so do not repeat it",
                        failure.nextStep(),
                        failure);
            }
        }
        if (!mismatches.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.PARTIAL,
                    String.join("\n", mismatches) + "\nthe writing of keys has ended, so do not repeat it",
                    "to get the original's index, run 'kvctl index drop' and 'kvctl index create'");
        }
    }
}
