package dev.quorate.server.grpc.snapshot;

import dev.quorate.core.NodeCore;
import dev.quorate.core.snapshot.PartReport;
import dev.quorate.core.snapshot.PartState;
import dev.quorate.core.snapshot.SnapshotVerdict;
import dev.quorate.core.snapshot.SnapshotVerdict.SnapshotFinding;
import dev.quorate.proto.admin.v1.AwaitSnapshotRequest;
import dev.quorate.proto.admin.v1.AwaitSnapshotResponse;
import dev.quorate.proto.admin.v1.BeginSnapshotRequest;
import dev.quorate.proto.admin.v1.BeginSnapshotResponse;
import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.HoldSnapshotRequest;
import dev.quorate.proto.admin.v1.HoldSnapshotResponse;
import dev.quorate.proto.admin.v1.ListSnapshotsRequest;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.RemoveSnapshotRequest;
import dev.quorate.proto.admin.v1.RemoveSnapshotResponse;
import dev.quorate.proto.admin.v1.SnapshotServiceGrpc;
import dev.quorate.proto.admin.v1.StoredSnapshot;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.storage.snapshot.PartName;
import dev.quorate.server.storage.snapshot.SnapshotSpace;
import dev.quorate.server.storage.snapshot.Snapshots;
import dev.quorate.server.storage.snapshot.TakenPart;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Takes, lists and removes this node's parts of snapshots. Calls begin and end on the event loop, and do their work on the thread of the {@link Snapshots}. */
public final class SnapshotGrpcService extends SnapshotServiceGrpc.SnapshotServiceImplBase {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);
    private static final Duration MAX_HOLD = Duration.ofSeconds(30);

    private final ClusterSettings cluster;
    private final String release;
    private final LongSupplier startNumber;
    private final NodeCore core;
    private final Snapshots snapshots;
    private final ServerContext context;

    public SnapshotGrpcService(
            ClusterSettings cluster,
            String release,
            LongSupplier startNumber,
            NodeCore core,
            Snapshots snapshots,
            ServerContext context) {
        this.cluster = cluster;
        this.release = release;
        this.startNumber = startNumber;
        this.core = core;
        this.snapshots = snapshots;
        this.context = context;
    }

    @Override
    public void holdSnapshot(HoldSnapshotRequest request, StreamObserver<HoldSnapshotResponse> observer) {
        long holdMillis = Integer.toUnsignedLong(request.getHoldMillis());
        if (holdMillis > MAX_HOLD.toMillis()) {
            Answers.invalid(observer, "hold_millis", "must be at most " + MAX_HOLD.toMillis() + ", not " + holdMillis);
            return;
        }
        CompletionStage<Boolean> step = switch (request.getStep()) {
            case STEP_FLUSH -> snapshots.call(snapshots::flush);
            case STEP_HOLD ->
                core.holdTransactions(request.getId(), Duration.ofMillis(holdMillis))
                        .thenApply(held -> true);
            case STEP_AWAIT_CUT -> snapshots.whenCut(request.getId(), LONGEST_WAIT);
            case STEP_RELEASE -> core.releaseTransactions(request.getId());
            case STEP_UNSPECIFIED, UNRECOGNIZED -> null;
        };
        if (step == null) {
            Answers.invalid(observer, "step", "must be one of the four steps, not " + request.getStepValue());
        } else {
            answer(
                    observer,
                    step.thenApply(done ->
                            HoldSnapshotResponse.newBuilder().setDone(done).build()));
        }
    }

    @Override
    public void beginSnapshot(BeginSnapshotRequest request, StreamObserver<BeginSnapshotResponse> observer) {
        String obstacle = core.obstacleToSnapshot();
        if (obstacle != null) {
            Answers.fail(observer, StatusMapping.snapshotRefused(cluster.node(), obstacle));
            return;
        }
        answer(
                observer,
                core.prepareSnapshot()
                        .thenCompose(prepared -> snapshots.call(() -> {
                            snapshots.begin(new PartName(request.getName(), cluster.node(), request.getId()));
                            if (request.getForUpload()) {
                                snapshots.folderOf(request.getName()).markForUpload();
                            }
                            return BeginSnapshotResponse.getDefaultInstance();
                        })));
    }

    @Override
    public void awaitSnapshot(AwaitSnapshotRequest request, StreamObserver<AwaitSnapshotResponse> observer) {
        answer(
                observer,
                snapshots
                        .whenTaken(request.getId(), LONGEST_WAIT)
                        .thenCompose(waited -> snapshots.call(() -> {
                            Snapshots.PartProgress progress = snapshots.progress(request.getId());
                            AwaitSnapshotResponse.Builder response = AwaitSnapshotResponse.newBuilder()
                                    .setCopiedEntries(progress.copiedEntries())
                                    .setTotalEntries(progress.totalEntries());
                            TakenPart taken = progress.taken();
                            if (taken != null) {
                                response.setReport(SnapshotCodec.message(
                                        core.stateOfPart(taken.meta()).report()));
                            }
                            return response.build();
                        })));
    }

    @Override
    public void finishSnapshot(FinishSnapshotRequest request, StreamObserver<FinishSnapshotResponse> observer) {
        answer(
                observer,
                core.releaseTransactions(request.getId())
                        .thenCompose(kept -> snapshots.call(() -> finish(request, kept))));
    }

    /** @param heldTransactions whether this node has stored no record of a transaction while the parts were cut */
    private FinishSnapshotResponse finish(FinishSnapshotRequest request, boolean heldTransactions)
            throws IOException, InterruptedException {
        List<PartReport> reports =
                request.getReportsList().stream().map(SnapshotCodec::report).toList();
        for (Path file : snapshots.folderOf(request.getName()).lists()) {
            SnapshotList list = SnapshotCodec.readList(file);
            if (list.getSnapshot().equals(request)) {
                ClusterSettings taken = SnapshotCodec.settings(list.getSettings());
                return finished(SnapshotVerdict.of(taken.ring(), taken.buckets(), reports), request.getName());
            }
        }
        Snapshots.PartProgress progress = snapshots.progress(request.getId());
        TakenPart taken = progress.taken();
        if (taken == null || !progress.name().snapshot().equals(request.getName())) {
            throw new IllegalArgumentException("no part of that name and id is taken yet");
        }
        if (!heldTransactions) {
            throw new IOException(
                    "transactions went on while the parts were cut, so the snapshot could hold a part of one. Take it again with the kvctl of the nodes' release");
        }
        PartState state = core.stateOfPart(taken.meta());
        if (!reports.contains(state.report())) {
            throw new IllegalArgumentException("the reports lack that of " + cluster.node());
        }
        SnapshotVerdict verdict = SnapshotVerdict.of(state.ring(), cluster.buckets(), reports);
        if (verdict.finding() != SnapshotFinding.SOUND
                && !(verdict.finding() == SnapshotFinding.TOO_FEW_PARTS && request.getUnsafe())) {
            return SnapshotCodec.response(verdict).build();
        }
        SnapshotList list = SnapshotCodec.list(cluster.of(cluster.node(), state.ring()), taken, verdict)
                .setSnapshot(request)
                .setRelease(release)
                .setStartNumber((int) startNumber.getAsLong())
                .build();
        snapshots.finish(request.getId(), CheckedJson.bytesOf(list));
        return finished(verdict, request.getName());
    }

    private FinishSnapshotResponse finished(SnapshotVerdict verdict, String name) throws IOException {
        FinishSnapshotResponse.Builder response = SnapshotCodec.response(verdict);
        for (SnapshotSpace.PartSize part : snapshots.measure().parts()) {
            if (part.folder().name().equals(name)) {
                response.setFinished(stored(part));
            }
        }
        return response.build();
    }

    @Override
    public void listSnapshots(ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> observer) {
        answer(observer, snapshots.call(() -> {
            SnapshotSpace space = snapshots.measure();
            ListSnapshotsResponse.Builder response =
                    ListSnapshotsResponse.newBuilder().setOwnBytes(space.ownBytes());
            for (SnapshotSpace.PartSize part : space.parts()) {
                response.addSnapshots(stored(part));
            }
            return response.build();
        }));
    }

    private StoredSnapshot stored(SnapshotSpace.PartSize part) throws IOException {
        StoredSnapshot.Builder stored = StoredSnapshot.newBuilder()
                .setName(part.folder().name())
                .setFolder(part.folder().path().toAbsolutePath().toString())
                .setBytes(part.bytes())
                .setOwnBytes(part.ownBytes());
        List<Path> lists = part.folder().lists();
        if (lists.isEmpty()) {
            unfinished(stored.getName())
                    .ifPresent(taking ->
                            stored.setId(taking.name().id()).setTime(ProtoValues.timestamp(taking.beganMillis())));
            return stored.build();
        }
        try {
            SnapshotList list = SnapshotCodec.readList(lists.get(0));
            stored.setId(list.getSnapshot().getId()).setTime(list.getTime()).setFinishedBy(list.getSnapshot());
        } catch (IOException unreadable) {
            stored.setProblem(String.valueOf(unreadable.getMessage()));
        }
        return stored.setFinished(true).build();
    }

    private Optional<Snapshots.PartProgress> unfinished(String name) {
        return snapshots.unfinished().filter(part -> part.name().snapshot().equals(name));
    }

    @Override
    public void removeSnapshot(RemoveSnapshotRequest request, StreamObserver<RemoveSnapshotResponse> observer) {
        answer(observer, snapshots.call(() -> {
            boolean isMeant = request.getUnfinishedId().isEmpty()
                    || unfinished(request.getName())
                            .filter(part -> part.name().id().equals(request.getUnfinishedId()))
                            .isPresent();
            return RemoveSnapshotResponse.newBuilder()
                    .setRemoved(isMeant && snapshots.remove(request.getName()))
                    .build();
        }));
    }

    private <T> void answer(StreamObserver<T> observer, CompletionStage<T> work) {
        NettyEventLoop.escalateErrorOf(work.whenCompleteAsync(
                (response, thrown) -> {
                    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (response != null) {
                        Answers.send(observer, response);
                    } else if (cause instanceof IllegalArgumentException invalid) {
                        Answers.invalid(observer, "name", invalid.getMessage());
                    } else if (cause instanceof IOException refused) {
                        Answers.fail(observer, StatusMapping.snapshotRefused(cluster.node(), words(refused)));
                    } else {
                        Answers.fail(observer, context.defects().report("snapshot", thrown));
                    }
                },
                context.loop()));
    }

    /** The message of the file system's exceptions may be only a path. */
    private static String words(IOException failure) {
        return failure.getClass() == IOException.class ? String.valueOf(failure.getMessage()) : failure.toString();
    }
}
