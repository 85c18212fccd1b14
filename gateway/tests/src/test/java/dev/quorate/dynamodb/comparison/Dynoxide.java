package dev.quorate.dynamodb.comparison;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The emulator of DynamoDB, with its tables in memory, on a port of loopback. */
public final class Dynoxide implements AutoCloseable {
    private final int port;
    private final Process process;

    /** Skips the test if the program is neither on the PATH nor where {@code benchmarks/fetch dynoxide} puts it. */
    public Dynoxide() throws IOException {
        Optional<Path> program = Stream.of(
                        (System.getenv("PATH") + File.pathSeparator + "../../benchmarks/target/peers/bin"
                                        + File.pathSeparator + "../benchmarks/target/peers/bin")
                                .split(File.pathSeparator))
                .map(place -> Path.of(place, "dynoxide").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "needs dynoxide: run benchmarks/fetch dynoxide");
        port = FreePorts.next();
        process = new ProcessBuilder(
                        program.get().toString(),
                        "--host",
                        "127.0.0.1",
                        "--port",
                        Integer.toString(port),
                        "--log",
                        "quiet")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    public HttpEndpoint connect() {
        return await().ignoreExceptions().until(() -> new HttpEndpoint(port), Objects::nonNull);
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
