package dev.quorate.server.app;

import dev.quorate.core.ring.Feature;
import dev.quorate.core.topology.RestoredRing;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.grpc.snapshot.PlannedPart;
import dev.quorate.server.grpc.snapshot.RestoreFiles;
import dev.quorate.server.storage.snapshot.PartRestore;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.IdentityFile;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SalvageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Makes the data directory of a restored member from a verified part, for {@code kvnode restore} and for a node that has fetched its part itself. */
final class RestoredDirectory {
    private RestoredDirectory() {}

    /**
     * @param snapshotLevel of the ring as the snapshot has stored it
     * @param part null for a member that starts empty
     */
    static void fill(
            Path directory,
            ClusterSettings cluster,
            int snapshotLevel,
            RestoreFiles.@Nullable ListedPart part,
            boolean salvage,
            LongConsumer progress)
            throws IOException {
        // A run that was salvaged must not pass for the sound one of a later attempt.
        String files = part == null || salvage ? "" : part.snapshotId() + " " + part.node();
        try (PartRestore restore = PartRestore.begin(directory, files)) {
            if (part != null) {
                restore.bring(part.folder(), part.files(), salvage, progress);
            }
            // An earlier release would restore the same ring at the lower level, so it must stay away (rules.md U3).
            int format = snapshotLevel < Feature.OLDEST_LEVEL ? Feature.LATEST_LEVEL : snapshotLevel;
            restore.store(RestoredRing.changes(cluster.ring()), format);
            String disk =
                    Objects.requireNonNull(cluster.ring().node(cluster.node())).uuid();
            JoinedFile.writeUuid(directory, disk);
            JoinedFile.SETTINGS.write(directory, cluster.encode());
            IdentityFile.create(
                    directory, cluster.clusterId(), cluster.node(), disk, part == null ? 0 : part.startNumber());
            if (salvage && part != null) {
                new SalvageFile(directory).create();
            }
            restore.complete();
        }
    }

    /** Completes a restore from the store whose part is fetched, if there is one. Call at each start, before the storage is opened. */
    static void complete(NodeSettings settings, NettyEventLoop loop) throws IOException, IdentityException {
        Path directory = settings.storage().directory();
        PlannedPart part = PlannedPart.storedIn(directory).orElse(null);
        if (part != null && PartRestore.isUnderWay(directory)) {
            try (MonitoringPort port = new MonitoringPort(settings, loop)) {
                // Large tables take a while, in which a liveness probe must pass.
                var unused = port.open();
                fill(directory, part.cluster(), part.snapshotLevel(), part.fetched(), false, bytes -> {});
            }
        }
        if (part != null && Files.exists(directory.resolve(IdentityFile.NAME))) {
            part.end();
        }
    }
}
