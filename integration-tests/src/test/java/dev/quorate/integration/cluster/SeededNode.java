package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node that is started with seeds and no file. It has a loopback address of its own, so it can use the default ports as on a machine of its own. */
public final class SeededNode {

    private static final Pattern READY = Pattern.compile("kvnode (n[0-9]+) ready");

    public final String host;
    private final Path folder;
    private @Nullable Process process;

    public SeededNode(Path parent) throws IOException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        this.host =
                "127.%d.%d.%d".formatted(random.nextInt(100, 200), random.nextInt(100, 200), random.nextInt(100, 200));
        this.folder = Files.createDirectory(parent.resolve(host));
    }

    public Path data() {
        return folder.resolve("data");
    }

    /** With a new log. */
    public void start(Map<String, String> environment, String... options) throws IOException {
        start(Programs.kvnode(), environment, options);
    }

    public void start(List<String> kvnode, Map<String, String> environment, String... options) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(kvnode))
                .directory(folder.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        builder.command().addAll(List.of("run", "--advertise", host));
        builder.command().addAll(List.of(options));
        builder.environment()
                .putAll(Map.of(
                        "QUORATE_STORAGE_LOG_SEGMENT", "8MiB",
                        "QUORATE_STORAGE_LOG_QUEUE", "1MiB",
                        "QUORATE_STORAGE_RESERVE", "0B",
                        "QUORATE_STORAGE_RESERVE_PERCENT", "0",
                        "QUORATE_TRANSFER_PURGE_DELAY", "1s"));
        builder.environment().putAll(environment);
        process = builder.start();
        Orphans.started(process);
    }

    public String log() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    public void awaitLine(String part) {
        await().untilAsserted(() -> assertThat(log()).contains(part));
    }

    /** Returns its id. */
    public String awaitReady() {
        awaitLine(" ready client=");
        return READY.matcher(log())
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElseThrow()
                .split(" ", -1)[1];
    }

    public String clusterId() throws IOException {
        return Files.readAllLines(data().resolve("identity")).get(1);
    }

    /** What {@code ps} shows to every user of the machine. */
    public String commandLine() throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"));
    }

    /** Those on which the process listens for TCP, or has a socket for UDP. */
    public List<Integer> openPorts() throws IOException {
        Path own = Path.of("/proc/" + process.pid());
        List<String> sockets = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(own.resolve("fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    sockets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closedMeanwhile) {
                    continue;
                }
            }
        }
        List<Integer> ports = new ArrayList<>();
        for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
            Path file = own.resolve("net").resolve(table);
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                // Number, local address, remote address, state, five others, inode.
                String[] columns = line.strip().split(" +", -1);
                if (sockets.contains("socket:[" + columns[9] + "]")
                        && (table.startsWith("udp") || columns[3].equals("0A"))) {
                    ports.add(Integer.parseInt(columns[1].substring(columns[1].indexOf(':') + 1), 16));
                }
            }
        }
        return ports;
    }

    public int awaitEnd() throws InterruptedException {
        assertThat(process.waitFor(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as(this::log)
                .isTrue();
        return process.exitValue();
    }

    /** In good order, as by SIGTERM. */
    public void shutDown() throws InterruptedException {
        process.destroy();
        assertThat(awaitEnd()).as(this::log).isZero();
    }

    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
