package dev.quorate.redis.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.redis.RespClient;
import java.io.File;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A real valkey-server, which listens only on a socket in a test's folder. */
final class Valkey implements AutoCloseable {
    private final Path socket;
    private final Process process;

    /** Skips the test if the program is neither on the PATH nor where {@code benchmarks/fetch valkey} puts it. */
    Valkey(Path folder) throws IOException {
        Optional<Path> program = Stream.of(
                        (System.getenv("PATH") + File.pathSeparator + "../../benchmarks/target/peers/bin")
                                .split(File.pathSeparator))
                .map(place -> Path.of(place, "valkey-server").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "needs valkey-server: run benchmarks/fetch valkey");
        socket = folder.resolve("valkey");
        process = new ProcessBuilder(
                        program.get().toString(),
                        "--port",
                        "0",
                        "--unixsocket",
                        socket.toString(),
                        "--save",
                        "",
                        "--databases",
                        "2")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    RespClient client() {
        SocketChannel channel = await().ignoreExceptions()
                .until(() -> SocketChannel.open(UnixDomainSocketAddress.of(socket)), Objects::nonNull);
        return new RespClient(Channels.newInputStream(channel), Channels.newOutputStream(channel));
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
