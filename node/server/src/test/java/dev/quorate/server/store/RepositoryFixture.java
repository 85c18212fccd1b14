package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.proto.admin.v1.UploadTarget;
import dev.quorate.proto.backup.v1.PartQuorum;
import dev.quorate.proto.backup.v1.RunFile;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.snapshot.JsonSnapshotFormat;
import dev.quorate.server.storage.snapshot.PartFolder;
import dev.quorate.server.storage.snapshot.PartName;
import dev.quorate.server.store.SnapshotRepository.CommitOutcome;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A store in a folder, and three members that upload the real files of an archived part to it, on any day. Two parts suffice. */
abstract class RepositoryFixture {
    static final String OURS = "aaaaaaaa-0000-0000-0000-000000000000";
    static final String OTHER = "bbbbbbbb-0000-0000-0000-000000000000";
    static final List<String> NODES = List.of("n1", "n2", "n3");
    static final Duration TWO_WEEKS = Duration.ofDays(14);

    @TempDir
    Path folder;

    Path root;
    Path part;
    SnapshotList model;
    String cluster = OURS;
    long sentBytes;

    SimulatedBucket bucket;

    private NodeStore store;
    private long ids;

    @BeforeEach
    void unpack() throws Exception {
        root = Files.createDirectory(folder.resolve("store"));
        part = unzip("format-1.zip").resolve("n1/data/snapshots/friday");
        model = CheckedJson.read(new PartFolder(part).lists().get(0), SnapshotList.newBuilder())
                .build();
        bucket = new SimulatedBucket(root);
        store = new NodeStore(settings(root), StoreSettings::bytesPerSecond, settings -> bucket);
    }

    static NodeStore storeIn(Path root) {
        return new NodeStore(settings(root), StoreSettings::bytesPerSecond);
    }

    private static Optional<StoreSettings> settings(Path root) {
        return Optional.of(new StoreSettings(
                root.toString(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                1 << 30,
                1 << 30,
                Patience.LIMIT));
    }

    Path unzip(String archive) throws Exception {
        Path target = folder.resolve(archive);
        try (FileSystem zip = FileSystems.newFileSystem(
                        Path.of(getClass().getResource("/snapshots/" + archive).toURI()));
                Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (Path file : files.toList()) {
                Files.copy(file, Path.of(target + file.toString()));
            }
        }
        return target;
    }

    StoreSession session() {
        return store.session();
    }

    SnapshotRepository repository() {
        return new SnapshotRepository(session(), JsonSnapshotFormat.INSTANCE, cluster);
    }

    StoreCatalog catalog() {
        return new StoreCatalog(session(), JsonSnapshotFormat.INSTANCE);
    }

    long partBytes() {
        return model.getTables().getBytes()
                + model.getRunsList().stream().mapToLong(RunFile::getBytes).sum();
    }

    static Instant day(int number) {
        return Instant.parse("2031-01-01T03:00:00Z").plus(Duration.ofDays(number));
    }

    UploadTarget begin(String name, @Nullable Duration keep, int day) throws IOException {
        return UploadTarget.newBuilder()
                .setName(name)
                .setId("%016x".formatted(++ids))
                .setSeries(repository().begin(name, keep, day(day)))
                .build();
    }

    void upload(UploadTarget target, int day, List<String> nodes) throws IOException {
        for (String node : nodes) {
            PartName name = new PartName(target.getName(), NodeId.parse(node), target.getId());
            SnapshotList.Builder list = model.toBuilder()
                    .setNode(node)
                    .setClusterId(cluster)
                    .setTime(ProtoValues.timestamp(day(day).toEpochMilli()))
                    .clearQuorums()
                    .addQuorums(PartQuorum.newBuilder()
                            .addAllNodes(NODES)
                            .setNeeded(2)
                            .addBuckets("default"));
            list.getSnapshotBuilder().setName(target.getName()).setId(target.getId());
            list.getTablesBuilder().setPath(name.tables());
            Files.createLink(
                    part.resolve(name.tables()), part.resolve(model.getTables().getPath()));
            Files.write(part.resolve(name.list()), CheckedJson.bytesOf(list.build()));
            sentBytes = repository().upload(target.getSeries(), name, part);
        }
    }

    CommitOutcome commit(UploadTarget target, boolean unsafe, int day) throws IOException {
        return repository().commit(target.getSeries(), target.getName(), target.getId(), unsafe, day(day));
    }

    StoredPlace placeOf(UploadTarget target) {
        return new StoredPlace(cluster + "/" + target.getSeries(), target.getName(), target.getId());
    }

    StoredPlace store(String name, @Nullable Duration keep, int day, List<String> nodes) throws IOException {
        UploadTarget target = begin(name, keep, day);
        upload(target, day, nodes);
        CommitOutcome outcome = commit(target, nodes.size() < 2, day);
        assertThat(outcome.snapshot()).as("%s", outcome.parts().problems()).isPresent();
        assertThat(outcome.pruningFailure()).isEmpty();
        return placeOf(target);
    }

    /** With the fewest parts that suffice. */
    StoredPlace night(int day) throws IOException {
        return store("day" + day, TWO_WEEKS, day, NODES.subList(0, 2));
    }

    List<SnapshotEntry> listed() throws IOException {
        return repository().list();
    }

    List<String> names() throws IOException {
        return listed().stream().map(SnapshotEntry::name).toList();
    }

    Path run(StoredPlace place, String node) {
        return root.resolve(place.file(node, model.getRuns(0).getPath()));
    }

    String verify(StoredPlace place, String node) throws IOException {
        return new PartVerification(catalog(), place, node).run(cluster).problem();
    }

    void assertSound(StoredPlace place) throws IOException {
        assertThat(verify(place, "n1") + verify(place, "n2")).isEmpty();
    }

    static void flip(Path file, long offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) offset] ^= 1;
        Files.write(file, bytes);
    }
}
