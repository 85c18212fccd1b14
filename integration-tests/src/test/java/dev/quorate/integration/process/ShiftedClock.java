package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.Sdk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A wall clock that a test can set, for the processes that it starts with {@link #launcher}. The machine's own clock stays as it is. */
public record ShiftedClock(Path library, Path file) {
    /** Skips the test without Linux and a C compiler. */
    public static ShiftedClock in(Path folder) throws IOException, InterruptedException {
        Path library = folder.resolve("shifted-clock.so");
        if (Files.notExists(library)) {
            Path source = Sdk.REPOSITORY.resolve("integration-tests/src/test/c/shifted-clock.c");
            String compile = "[ $(uname) = Linux ] || exit 127; cc -shared -fPIC -o \"$0\" \"$1\" -ldl";
            Ended ended = Programs.run(List.of("sh", "-c", compile, library.toString(), source.toString()), Map.of());
            assumeTrue(ended.exitCode() != 127, "needs Linux and a C compiler");
            assertThat(ended.exitCode()).as("%s", ended).isZero();
        }
        ShiftedClock clock = new ShiftedClock(library, Files.createTempFile(folder, "clock", ".shift"));
        clock.shift(Duration.ZERO);
        return clock;
    }

    /** The words before a command. */
    public List<String> launcher() {
        return List.of("env", "LD_PRELOAD=" + library, "CLOCK_SHIFT=" + file);
    }

    /** Puts the clock so far ahead of the true time. The file is not truncated, because the processes have mapped it. */
    public void shift(Duration ahead) throws IOException {
        ByteBuffer seconds =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(ahead.toSeconds());
        Files.write(file, seconds.array(), StandardOpenOption.WRITE);
    }
}
