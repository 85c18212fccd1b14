package dev.quorate.server.grpc.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.proto.backup.v1.OwnRestorePlan;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.RestorePlans;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.store.PartList;
import dev.quorate.server.store.RestoreHold;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import dev.quorate.server.store.StoredPlace;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.JoinedFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One node's share of a restore from the store, with its files in the data directory. The plan is stored first. The part then arrives in a folder of its
 * own, each file under its name only when it is verified, and the list last. So a node that restarts goes on where it was.
 */
public final class PlannedPart {
    private static final String FOLDER = "fetched";

    /** Bounds the dirty pages, and lets the disk work while the next bytes arrive. */
    private static final long SYNC_BYTES = 64 << 20;

    private final Path directory;
    private final Path folder;
    private final RestorePlan plan;
    private final SnapshotMember member;
    private final StoredPlace place;

    private PlannedPart(Path directory, RestorePlan plan, SnapshotMember member) {
        this.directory = directory;
        this.folder = directory.resolve(FOLDER);
        this.plan = plan;
        this.member = member;
        this.place = new StoredPlace(plan.getSeries(), plan.getSnapshotName(), plan.getSnapshotId());
    }

    /** Empty if the plan does not name that disk. */
    public static Optional<PlannedPart> of(Path directory, RestorePlan plan, String disk) {
        return plan.getMembersList().stream()
                .filter(member -> member.getDisk().equals(disk))
                .findFirst()
                .map(member -> new PlannedPart(directory, plan, member));
    }

    /** Empty unless a restore from the store is under way in the directory. */
    public static Optional<PlannedPart> storedIn(Path directory) throws IdentityException {
        return JoinedFile.PLAN.read(directory, bytes -> {
            try {
                OwnRestorePlan own = OwnRestorePlan.parseFrom(bytes);
                return new PlannedPart(directory, own.getPlan(), own.getMember());
            } catch (InvalidProtocolBufferException malformed) {
                throw new IllegalArgumentException(malformed.getMessage(), malformed);
            }
        });
    }

    /** From here on, the node joins no cluster in another way (rules.md B14). */
    public void store() throws IOException {
        FileTree.delete(folder);
        JoinedFile.PLAN.write(
                directory,
                OwnRestorePlan.newBuilder()
                        .setPlan(plan)
                        .setMember(member)
                        .build()
                        .toByteArray());
    }

    /** Stores that the node starts empty. Call while nothing is being fetched. */
    public PlannedPart givenUp() throws IOException {
        PlannedPart empty = new PlannedPart(
                directory, plan, member.toBuilder().setHasPart(false).build());
        empty.store();
        return empty;
    }

    public RestorePlan plan() {
        return plan;
    }

    public String node() {
        return member.getNode();
    }

    public boolean hasPart() {
        return member.getHasPart();
    }

    public boolean isFetched() {
        return !hasPart() || Files.exists(list());
    }

    private Path list() {
        return folder.resolve(place.listName(node()));
    }

    /** The settings of this member, with the restored ring. */
    public ClusterSettings cluster() throws StoreException {
        try {
            Check.argument(RestorePlans.isReadable(plan), "it has the format '%s'", plan.getFormat());
            ClusterSettings cluster = RestoreFiles.restored(plan);
            return cluster.of(NodeId.parse(node()), cluster.ring());
        } catch (IllegalArgumentException unusable) {
            throw StoreException.refused(
                    "the plan cannot be used: " + unusable.getMessage(),
                    "correct the command, or install the latest release on all nodes");
        }
    }

    /** Call after {@link #cluster}, which checks the plan. */
    public int snapshotLevel() {
        return RestoreFiles.snapshotLevel(plan);
    }

    /** Null for a member that starts empty. */
    public RestoreFiles.@Nullable ListedPart fetched() throws IOException {
        return hasPart() ? RestoreFiles.part(list()) : null;
    }

    /** Fails unless the node can read the list of its part, and has room for the rest of it. Writes nothing. */
    public void requireFetchable(StoreSession store) throws IOException {
        if (hasPart()) {
            requireRoom(StoreCodec.reader(store).readList(place, node()));
        }
    }

    /** The runs are linked into the storage, and the tables are copied. */
    private void requireRoom(PartList list) throws IOException {
        long neededBytes = list.files().bytes() + list.files().tables().bytes() - FileTree.sum(FileTree.sizes(folder));
        long freeBytes = directory.toFile().getUsableSpace();
        if (neededBytes > freeBytes) {
            throw StoreException.refused(
                    "the part of " + node() + " needs " + ((neededBytes >> 20) + 1) + " MiB more in " + directory
                            + ", which has " + (freeBytes >> 20) + " MiB free",
                    "free or add space there");
        }
    }

    /** Writes nothing yet. */
    public RestoreHold hold(StoreSession store) {
        return new RestoreHold(store, place, plan.getClusterId() + "." + node());
    }

    /** False also if the store does not answer. */
    public boolean isGoneFrom(StoreSession store) {
        try {
            return !place.isCompleteIn(store);
        } catch (StoreException unknown) {
            return false;
        }
    }

    public void fetch(StoreSession store) throws IOException {
        PartList list = StoreCodec.reader(store).readList(place, node());
        requireRoom(list);
        store.expect(list.files().bytes());
        Path runs = DataDirectory.create(DataDirectory.create(folder).resolve(RunFolder.NAME));
        store.forEach(list.listedFiles(), file -> fetchFile(store, file));
        for (Path filled : List.of(runs, folder, directory)) {
            DurableFiles.sync(filled);
        }
        DurableFiles.replace(list(), list.encode());
    }

    private void fetchFile(StoreSession store, PartList.ListedFile file) throws IOException {
        Path target = folder.resolve(file.path());
        if (Files.exists(target)) {
            store.advance(file.bytes());
            return;
        }
        Path unfinished = folder.resolve(file.path() + "~");
        try (DurableFiles.Draft draft = DurableFiles.begin(target, unfinished, FileMode.OWNER_ONLY)) {
            FileChannel channel = draft.channel();
            OutputStream out = Channels.newOutputStream(channel);
            store.receive(place.file(node(), file.path()), file.bytes(), file.crc32c(), (buffer, length) -> {
                out.write(buffer, 0, length);
                if (channel.position() % SYNC_BYTES < length) {
                    channel.force(false);
                }
            });
            draft.replace();
        }
    }

    /** Call when the storage has been filled. It can be repeated after a crash. */
    public void end() throws IOException {
        JoinedFile.RESTORED.write(
                directory,
                plan.toBuilder()
                        .clearClusterKey()
                        .clearSettings()
                        .clearQuorums()
                        .build()
                        .toByteArray());
        FileTree.delete(folder);
        JoinedFile.PLAN.delete(directory);
        DurableFiles.sync(directory);
    }
}
