package dev.quorate.integration.process;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * Ensures that no process outlives the tests, even if their JVM is killed: a shell reads the ids of running processes from a pipe, and kills those
 * that are left when the pipe is closed. The kernel closes it however the JVM ends.
 */
public final class Orphans {
    private static final String WATCH = """
            running=' '
            while read -r word pid; do
                case $word in
                started) running="$running$pid " ;;
                ended) running="${running%% $pid *} ${running#* $pid }" ;;
                esac
            done
            for pid in $running; do kill -9 "$pid" 2>/dev/null; done
            """;

    private static final Writer PIPE = start();

    private Orphans() {}

    public static void started(Process process) {
        tell("started " + process.pid());
        var unused = process.onExit().thenAccept(ended -> tell("ended " + ended.pid()));
    }

    private static void tell(String line) {
        synchronized (PIPE) {
            try {
                PIPE.write(line + "\n");
                PIPE.flush();
            } catch (IOException failed) {
                throw new UncheckedIOException("the shell that watches the processes of the tests has ended", failed);
            }
        }
    }

    private static Writer start() {
        try {
            Process watch = new ProcessBuilder("sh", "-c", WATCH)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new OutputStreamWriter(watch.getOutputStream(), StandardCharsets.US_ASCII);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot start a shell", failed);
        }
    }
}
