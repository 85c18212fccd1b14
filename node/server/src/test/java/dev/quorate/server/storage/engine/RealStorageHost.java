package dev.quorate.server.storage.engine;

import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.StorageContractTest;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.SilentMetrics;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real storage on a directory of its own. A crash is that of the process: the operating system keeps what was written. */
final class RealStorageHost implements StorageContractTest.Host {
    private final Path directory;
    private final StorageConfig config;
    private final List<TestLoop> loops;
    private final TestLoop loop;
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private List<LmdbStorage> byLoop;

    RealStorageHost(Function<Path, StorageConfig> config) {
        this(config, 1);
    }

    /** The last of the loops is the one that tests use. */
    RealStorageHost(Function<Path, StorageConfig> config, int loopCount) {
        this.loops = Stream.generate(TestLoop::new).limit(loopCount).toList();
        this.loop = loops.get(loopCount - 1);
        try {
            this.directory = FastDirectory.create("quorate-storage-");
            this.config = config.apply(directory.resolve("data"));
            this.byLoop = open();
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    void commit(WriteBatch batch) {
        loop.await(loop.<CompletionStage<Storage.Durable>>call(() -> storage().commit(batch)));
    }

    private List<LmdbStorage> open() throws IOException {
        return open(config, loops, (what, cause) -> fatal.add(cause));
    }

    /** Opens the storage for all these loops, as a node does. */
    static List<LmdbStorage> open(StorageConfig config, List<TestLoop> loops, FatalErrors fatal) throws IOException {
        TestLoop first = loops.get(0);
        LmdbStorage opened = LmdbStorage.open(config, first, new SilentMetrics(), fatal);

        List<LmdbStorage> all = new ArrayList<>(List.of(opened));
        loops.stream().skip(1).forEach(other -> all.add(opened.ofAnotherLoop(other, new SilentMetrics())));
        if (loops.size() > 1) {
            first.await(first.<CompletionStage<Void>>call(
                    () -> opened.expectSeveralLoops().thenCompose(marked -> opened.shareWithAllLoops())));
        }
        return all;
    }

    @Override
    public LmdbStorage storage() {
        return byLoop.get(byLoop.size() - 1);
    }

    @Override
    public <T extends @Nullable Object> T onLoop(Supplier<T> work) {
        return loop.call(work);
    }

    @Override
    public <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        return loop.await(stage);
    }

    @Override
    public boolean onLoopNow() {
        return loop.isCurrent();
    }

    @Override
    public void restart() {
        try {
            byLoop.get(0).close();
            byLoop = open();
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    @Override
    public void crash() {
        try {
            byLoop.get(0).halt();
            byLoop = open();
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    /** What ended the process, if it were one. */
    List<Throwable> fatal() {
        return fatal;
    }

    @Override
    public void close() {
        try {
            byLoop.get(0).close();
            loops.forEach(TestLoop::close);
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
        if (!fatal.isEmpty()) {
            throw new AssertionError("the storage would have ended the process", fatal.get(0));
        }
    }
}
