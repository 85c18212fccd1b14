package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.RecoveringSlots;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.storage.RescueFiles;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.system.NettyEventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory that commit 2d160be3 wrote. Its node has rescued writes of its former disk. It has then written {@code alone} without its peers,
 * and erased a damaged block. Never write the archive anew: it stands for the data that users have.
 */
@Tag("full")
class DiskRescueTest {
    private static final String CLUSTER = "951c255d-7000-4b8c-92d8-0b370a773bc0";

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final FatalErrors fatal = (what, cause) -> failures.add(cause);

    @TempDir
    private Path data;

    @TempDir
    private Path elsewhere;

    private StorageConfig config;
    private RescueFiles files;

    @BeforeEach
    void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/rescue/format-1.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = data.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        StorageConfig usual = StorageConfig.defaults(data);
        config = new StorageConfig(
                data,
                4 << 20,
                1 << 20,
                1 << 20,
                usual.memoryTableAge(),
                0,
                0,
                0,
                usual.reads(),
                1,
                usual.closeTimeout(),
                Feature.LATEST_LEVEL);
        files = new RescueFiles(data, CLUSTER);
    }

    @AfterEach
    void nothingWasFatal() {
        assertThat(failures).isEmpty();
    }

    @Test
    void readsTheRescuedWritesOfEachType() throws IOException {
        assertThat(rescued())
                .containsExactlyInAnyOrder("order=[paid]", "deleted=[]", "colour=[red]", "cart=[lamp]", "views=7");
    }

    @Test
    void aRescueThatCannotWriteLosesNothingAndSucceedsOnAnotherVolume() throws Exception {
        Files.move(files.folder(), elsewhere.resolve("earlier"));
        Path volume = elsewhere.resolve("volume");
        Files.createSymbolicLink(files.folder(), volume);
        assertThatThrownBy(() -> DiskRescue.run(config, files, fatal))
                .hasMessageContainingAll("The data is unchanged", "symbolic link");

        Files.createDirectory(volume);
        assertThat(DiskRescue.run(config, files, fatal).complete()).isTrue();
        assertThat(rescued()).containsExactly("alone=[yes]");
    }

    @Test
    void theErasedBlockIsNoRefill() throws Exception {
        List<Storage.Entry> meta = meta();
        List<Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new Member(new NodeId(number), 1, "dc1", "rack1", "host" + number))
                .toList();
        RingState ring = RingState.of(SlotAllocator.initial(members, 3, 10));
        WriteBatch atStart = ShardEntries.changes(meta, List.of(ShardRange.ALL), ring, RecoveringSlots::divide);

        assertThat(RecoveringSlots.storedIn(ShardEntries.toRead(meta, ring)).cardinality())
                .isEqualTo(1024);
        assertThat(atStart.changes())
                .filteredOn(change -> ShardEntries.REFILLS.contains(change.key()))
                .extracting(WriteBatch.TableMutation::value)
                .containsExactly(Bytes.EMPTY);
    }

    private List<Storage.Entry> meta() throws Exception {
        NettyEventLoop loop = new NettyEventLoop("meta", failures::add);
        LmdbStorage storage = LmdbStorage.open(config, loop, new LoopMetrics(), fatal);
        try {
            return CompletableFuture.completedFuture(new Storage.ScanBudget(4096, 1 << 20))
                    .thenComposeAsync(budget -> storage.scan(Table.META, Storage.KeyRange.ALL, budget), loop)
                    .get()
                    .entries();
        } finally {
            storage.close();
            loop.stop();
        }
    }

    private List<String> rescued() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String name : files.counts().keySet()) {
            files.read(name).forEach(record -> lines.add(record.key().bytes().utf8() + "=" + shown(record.object())));
        }
        return lines;
    }

    private static String shown(VersionedObject object) {
        return object.counter() != null
                ? Long.toString(object.counter().value())
                : object.values().stream()
                        .map(sibling -> sibling.value().utf8())
                        .toList()
                        .toString();
    }
}
