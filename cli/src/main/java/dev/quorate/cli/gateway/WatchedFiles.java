package dev.quorate.cli.gateway;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads secrets again when their files change, so that a rotation needs no restart. It compares contents, because Kubernetes replaces a file through
 * symbolic links. After a change that cannot be used, the former secret stays.
 */
final class WatchedFiles implements AutoCloseable {
    private static final FileLimit SIZE = new FileLimit(
            "a file of secrets", 1 << 20, "name the file with the passwords, the token or the certificate");

    interface Reload {
        void run() throws IOException;
    }

    private final Consumer<String> log;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("watched files", true));

    WatchedFiles(Consumer<String> log) {
        this.log = log;
    }

    /** @throws CommandFailure if the file cannot be read */
    static byte[] read(Path file) {
        try {
            return SIZE.read(file);
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException unreadable) {
            String why = Files.exists(file) ? unreadable.toString() : "it does not exist";
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + why, null, unreadable);
        }
    }

    /** It also reloads once without a word, since the files may have changed after their first reading. A pipe can be read only once, and is not watched. */
    void watch(String what, List<Path> files, Reload reload) {
        if (files.stream().allMatch(Files::isRegularFile)) {
            var unused = timer.scheduleWithFixedDelay(new Watch(what, files, reload), 0, 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private final class Watch implements Runnable {
        private final String what;
        private final List<Path> files;
        private final Reload reload;
        private @Nullable List<ByteBuffer> known;
        private String problem = "";

        Watch(String what, List<Path> files, Reload reload) {
            this.what = what;
            this.files = files;
            this.reload = reload;
        }

        @Override
        public void run() {
            try {
                List<ByteBuffer> present =
                        files.stream().map(file -> ByteBuffer.wrap(read(file))).toList();
                if (!present.equals(known) || !problem.isEmpty()) {
                    reload.run();
                    if (known != null) {
                        log.accept("reloaded " + what + " from " + files.get(0));
                    }
                    known = present;
                    problem = "";
                }
            } catch (IOException | RuntimeException unusable) {
                String why = String.valueOf(unusable.getMessage());
                if (!why.equals(problem)) {
                    log.accept("warning: cannot reload " + what + " from " + files.get(0) + ", so nothing changes: "
                            + why);
                }
                problem = why;
            }
        }
    }
}
