package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Scratch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchFilesTest {
    private static final List<Bytes> FIRST = List.of(Bytes.utf8("one"), Bytes.EMPTY, Bytes.utf8("two"));
    private static final List<Bytes> SECOND = List.of(Bytes.utf8("three"));

    @TempDir
    Path folder;

    private final List<RandomAccessFile> opened = new CopyOnWriteArrayList<>();
    private volatile boolean full;
    private ScratchFiles files;
    private Scratch scratch;

    @BeforeEach
    void appendTheFirstEntry() {
        files = new ScratchFiles(folder, this::open);
        scratch = files.create(Runnable::run);
        assertThat(result(scratch.append(FIRST))).isTrue();
    }

    @AfterEach
    void close() {
        files.close();
    }

    @Test
    void eachQueueReturnsItsEntriesInOrderAndHasNoName() {
        Scratch other = files.create(Runnable::run);
        result(other.append(SECOND));
        result(scratch.append(SECOND));

        assertThat(folder).isEmptyDirectory();
        assertThat(result(scratch.take())).isEqualTo(FIRST);
        assertThat(result(scratch.take())).isEqualTo(SECOND);
        scratch.discard();
        assertThat(result(other.take())).isEqualTo(SECOND);
        assertThat(opened).extracting(file -> file.getFD().valid()).containsExactly(false, true);
    }

    @Test
    void aFailedWriteLeavesTheOtherEntriesReadable() {
        full = true;
        assertThat(result(scratch.append(FIRST))).isFalse();
        full = false;
        result(scratch.append(SECOND));

        assertThat(result(scratch.take())).isEqualTo(FIRST);
        assertThat(result(scratch.take())).isEqualTo(SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 10, 17})
    void aChangedByteFailsTheRead(int position) throws IOException {
        opened.get(0).seek(position);
        opened.get(0).write(0x87);

        assertThatThrownBy(() -> result(scratch.take())).hasCauseInstanceOf(IOException.class);
    }

    private RandomAccessFile open(Path path) throws IOException {
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw") {
            @Override
            public void write(byte[] bytes) throws IOException {
                write(bytes, 0, full ? bytes.length / 2 : bytes.length);
                if (full) {
                    throw new IOException("No space left on device");
                }
            }
        };
        opened.add(file);
        return file;
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
