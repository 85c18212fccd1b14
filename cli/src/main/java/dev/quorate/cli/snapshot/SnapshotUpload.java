package dev.quorate.cli.snapshot;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.admin.v1.UploadTarget;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings a new snapshot into the store, on nodes that are reserved for it.
 *
 * @param keep null if it stays until it is removed
 */
record SnapshotUpload(
        StoreNodes nodes,
        SnapshotTaking.Order order,
        @Nullable Duration keep) {
    UploadedSnapshot run(SnapshotTaking taking) throws InterruptedException {
        String series = chooseSeries();
        TakenSnapshot taken = taking.take();
        UploadTarget target = UploadTarget.newBuilder()
                .setSeries(series)
                .setName(order.name())
                .setId(taken.id())
                .build();
        StoreNodes.Outcomes<StoreJobResult> uploads = nodes.onEach(
                taken.parts().keySet(),
                "stored",
                node -> StartStoreJobRequest.newBuilder().setUpload(target));
        SortedMap<String, CommandFailure> failures = uploads.failures();
        String notStored = "snapshot " + order.name() + " was not stored, and earlier ones are untouched";
        if (uploads.results().isEmpty()) {
            throw StoreNodes.failure(ExitCode.UNAVAILABLE, notStored, failures);
        }
        StoreJobResult completion = nodes.onAny(
                uploads.results().keySet(),
                StartStoreJobRequest.newBuilder()
                        .setComplete(StartStoreJobRequest.CompleteJob.newBuilder()
                                .setTarget(target)
                                .setUnsafe(order.unsafe())),
                "the parts of snapshot " + order.name() + " were sent, but no node has confirmed that it is complete");
        for (PartInStore part : completion.getPartsList()) {
            if (!part.getProblem().isEmpty() && uploads.results().containsKey(part.getNode())) {
                failures.put(
                        part.getNode(),
                        new CommandFailure(
                                ExitCode.UNAVAILABLE,
                                "it has sent its part, but another node finds that " + part.getProblem(),
                                "give all nodes the same snapshots.store. A folder must be one that they share"));
            }
        }
        if (!completion.hasSnapshot()) {
            taken.missing()
                    .forEach(
                            (node, cause) -> failures.put(node, new CommandFailure(ExitCode.UNAVAILABLE, cause, null)));
            throw StoreNodes.failure(
                    ExitCode.UNAVAILABLE,
                    notStored + ". It could lack acknowledged writes to "
                            + String.join(", ", completion.getIncompleteBucketsList()) + " without these nodes",
                    failures);
        }
        return new UploadedSnapshot(taken, uploads, completion);
    }

    /** This also finds a store that is unusable before the nodes take their parts. */
    private String chooseSeries() throws InterruptedException {
        StartStoreJobRequest.PrepareJob.Builder job =
                StartStoreJobRequest.PrepareJob.newBuilder().setName(order.name());
        if (keep != null) {
            job.getKeepBuilder().setSeconds(keep.toSeconds());
        }
        return nodes.onAny(StartStoreJobRequest.newBuilder().setPrepare(job), "no snapshot was taken")
                .getSeries();
    }
}
