package dev.quorate.server.grpc.snapshot;

import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.admin.v1.StoreListing;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.store.SnapshotEntry;
import dev.quorate.server.store.SnapshotRepository;
import dev.quorate.server.store.StoreSession;
import dev.quorate.server.store.StoredParts;
import java.io.IOException;
import java.util.List;

/** Turns the results of a {@link SnapshotRepository} into the answers of the services. */
public final class StoreCodec {
    private StoreCodec() {}

    /** For a node that waits for a cluster. */
    static SnapshotRepository reader(StoreSession store) {
        return new SnapshotRepository(store, JsonSnapshotFormat.INSTANCE, "");
    }

    /** Blocks. */
    public static StoreListing listing(StoreSession store) throws IOException {
        SnapshotRepository repository = reader(store);
        return StoreListing.newBuilder()
                .setStore(repository.address())
                .addAllSnapshots(
                        repository.list().stream().map(StoreCodec::message).toList())
                .build();
    }

    static StoreJobResult result(SnapshotRepository.CommitOutcome outcome) {
        StoreJobResult.Builder result = result(outcome.parts())
                .addAllPruned(outcome.pruned())
                .addAllKeptForArchive(outcome.keptForArchive())
                .addAllKeptForRestore(outcome.keptForRestore());
        outcome.snapshot().ifPresent(snapshot -> result.setSnapshot(message(snapshot)));
        outcome.pruningFailure().ifPresent(failure -> result.setPruningProblem(SnapshotCodec.message(failure)));
        return result.build();
    }

    static StoreJobResult result(SnapshotRepository.InspectedSnapshot snapshot) {
        return result(snapshot.parts()).setSnapshot(message(snapshot.entry())).build();
    }

    static StoreJobResult result(List<SnapshotRepository.VerifiedPart> parts) {
        StoreJobResult.Builder result = StoreJobResult.newBuilder();
        parts.forEach(part -> result.addParts(PartInStore.newBuilder()
                .setNode(part.node())
                .setBytes(part.bytes())
                .setProblem(part.problem())));
        return result.build();
    }

    private static StoreJobResult.Builder result(StoredParts parts) {
        StoreJobResult.Builder result = StoreJobResult.newBuilder().addAllIncompleteBuckets(parts.incompleteBuckets());
        parts.whole()
                .forEach((node, list) -> result.addParts(PartInStore.newBuilder()
                        .setNode(node)
                        .setBytes(list.files().bytes())));
        parts.problems()
                .forEach((node, problem) ->
                        result.addParts(PartInStore.newBuilder().setNode(node).setProblem(problem)));
        return result;
    }

    static SnapshotInStore message(SnapshotEntry entry) {
        SnapshotInStore.Builder message = SnapshotInStore.newBuilder()
                .setName(entry.name())
                .setId(entry.id())
                .setClusterId(entry.clusterId())
                .setLocation(entry.location())
                .setState(
                        switch (entry.state()) {
                            case COMPLETE -> SnapshotInStore.State.STATE_COMPLETE;
                            case UNSAFE -> SnapshotInStore.State.STATE_UNSAFE;
                            case SUSPECT -> SnapshotInStore.State.STATE_SUSPECT;
                            case DAMAGED -> SnapshotInStore.State.STATE_DAMAGED;
                            case ARCHIVED -> SnapshotInStore.State.STATE_ARCHIVED;
                            case INCOMPLETE -> SnapshotInStore.State.STATE_INCOMPLETE;
                        });
        entry.time().ifPresent(time -> message.setTime(ProtoValues.timestamp(time.toEpochMilli())));
        entry.keptUntil().ifPresent(time -> message.setKeptUntil(ProtoValues.timestamp(time.toEpochMilli())));
        entry.marker()
                .ifPresent(marker -> message.setClusterName(marker.clusterName())
                        .setMembers(marker.members())
                        .addAllParts(marker.parts())
                        .setBytes(marker.bytes()));
        return message.build();
    }
}
