package dev.quorate.server.grpc.snapshot;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.Security;
import dev.quorate.core.snapshot.PartReport;
import dev.quorate.core.snapshot.SnapshotVerdict;
import dev.quorate.files.ManifestFile;
import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.StoreProblem;
import dev.quorate.proto.backup.v1.PartQuorum;
import dev.quorate.proto.backup.v1.RunFile;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.backup.v1.TablesFile;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.storage.snapshot.PartFiles;
import dev.quorate.server.storage.snapshot.TakenPart;
import dev.quorate.server.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;

/** Between the values of snapshots and their messages, on the wire and in the list of a part. */
public final class SnapshotCodec {
    static final String LIST_FORMAT = "quorate.snapshot.v1";

    private SnapshotCodec() {}

    static dev.quorate.proto.admin.v1.PartReport message(PartReport report) {
        return dev.quorate.proto.admin.v1.PartReport.newBuilder()
                .setNode(report.node().toString())
                .setRingVersion(report.ring().packed())
                .setRecoveringSlots(ByteString.copyFrom(report.recovering().toByteArray()))
                .build();
    }

    /** @throws IllegalArgumentException if no node sends such a message */
    static PartReport report(dev.quorate.proto.admin.v1.PartReport message) {
        return new PartReport(
                NodeId.parse(message.getNode()),
                RingVersion.ofPacked(message.getRingVersion()),
                BitSet.valueOf(message.getRecoveringSlots().toByteArray()));
    }

    static FinishSnapshotResponse.Builder response(SnapshotVerdict verdict) {
        return FinishSnapshotResponse.newBuilder()
                .setVerdict(
                        switch (verdict.finding()) {
                            case SOUND -> dev.quorate.proto.admin.v1.SnapshotVerdict.SNAPSHOT_VERDICT_SOUND;
                            case RINGS_DIFFER ->
                                dev.quorate.proto.admin.v1.SnapshotVerdict.SNAPSHOT_VERDICT_RINGS_DIFFER;
                            case SLOTS_MOVE -> dev.quorate.proto.admin.v1.SnapshotVerdict.SNAPSHOT_VERDICT_SLOTS_MOVE;
                            case TOO_FEW_PARTS ->
                                dev.quorate.proto.admin.v1.SnapshotVerdict.SNAPSHOT_VERDICT_TOO_FEW_PARTS;
                        })
                .addAllMissing(ProtoValues.names(verdict.missing()))
                .addAllRecovering(ProtoValues.names(verdict.recovering()))
                .addAllIncompleteBuckets(verdict.incompleteBuckets());
    }

    /** @param cluster with the ring of the part */
    static SnapshotList.Builder list(ClusterSettings cluster, TakenPart part, SnapshotVerdict verdict) {
        RingState ring = cluster.ring();
        PartFiles.CopiedTables tables = part.files().tables();
        SnapshotList.Builder list = SnapshotList.newBuilder()
                .setFormat(LIST_FORMAT)
                .setNode(cluster.node().toString())
                .setTime(ProtoValues.timestamp(part.beganMillis()))
                .setClusterId(cluster.clusterId())
                .setClusterName(cluster.clusterName())
                .setLevel(ring.level())
                .setRequiresTls(ring.security() != Security.PLAINTEXT_ALLOWED)
                .setSettings(
                        cluster.message().toBuilder().clearClusterKey().build().toByteString())
                .setTables(TablesFile.newBuilder()
                        .setPath(tables.path())
                        .setBytes(tables.bytes())
                        .setCrc32C(tables.crc32c()));
        for (NodeEntry member : ring.active()) {
            if (member.status().mayOwn()) {
                list.addMembers(SnapshotMember.newBuilder()
                        .setNode(member.id().toString())
                        .setClientAddress(member.clientAddress())
                        .setPeerAddress(member.peerAddress())
                        .setAdminAddress(member.adminAddress())
                        .setHasPart(!verdict.missing().contains(member.id())));
            }
        }
        verdict.quorums()
                .forEach(quorum -> list.addQuorums(PartQuorum.newBuilder()
                        .addAllNodes(ProtoValues.names(quorum.nodes()))
                        .setNeeded(quorum.needed())
                        .addAllBuckets(quorum.buckets())));
        part.files()
                .runs()
                .forEach(run -> list.addRuns(RunFile.newBuilder()
                        .setPath(run.path())
                        .setBytes(run.bytes())
                        .setId(run.id())
                        .setEntries(run.entries())));
        return list;
    }

    static SnapshotList readList(Path file) throws IOException {
        return readable(
                file.toString(),
                CheckedJson.parse(
                                file.toString(),
                                ManifestFile.read(file, CheckedJson.MOST_BYTES),
                                SnapshotList.newBuilder())
                        .build());
    }

    static SnapshotList readable(String file, SnapshotList list) throws IOException {
        if (!list.getFormat().equals(LIST_FORMAT)) {
            throw new IOException(file + " has the format '" + list.getFormat() + "', and this release reads "
                    + LIST_FORMAT + ". Next: install the release that wrote it");
        }
        return list;
    }

    /** @throws IllegalArgumentException if a path could lead out of the folder */
    static PartFiles files(SnapshotList list) {
        TablesFile tables = list.getTables();
        return new PartFiles(
                new PartFiles.CopiedTables(tables.getPath(), tables.getBytes(), tables.getCrc32C()),
                list.getRunsList().stream()
                        .map(run ->
                                new PartFiles.LinkedRun(run.getPath(), run.getBytes(), run.getId(), run.getEntries()))
                        .toList());
    }

    /** They have no {@code clusterKey}. */
    static ClusterSettings settings(ByteString stored) {
        return ClusterSettings.decode(stored.toByteArray());
    }

    public static StoreProblem message(StoreException failure) {
        return StoreProblem.newBuilder()
                .setKind(
                        switch (failure.fault()) {
                            case UNAVAILABLE -> StoreProblem.Kind.KIND_UNAVAILABLE;
                            case MISSING -> StoreProblem.Kind.KIND_MISSING;
                            case DAMAGED -> StoreProblem.Kind.KIND_DAMAGED;
                            case REFUSED, ARCHIVED -> StoreProblem.Kind.KIND_REFUSED;
                        })
                .setCause(failure.finding())
                .setNextStep(failure.nextStep())
                .build();
    }
}
