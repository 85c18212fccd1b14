package dev.quorate.benchmarks.cluster;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Takes a new local cluster to its {@link ClusterShape}, with the commands that an operator would use. */
final class ClusterSetup {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PATIENT_TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 100;

    /** One for all clusters of this process: kvctl keeps an administrator's certificate for each folder, and measurements reuse their folders. */
    @SuppressWarnings("TimeInStaticInitializer") // It is valid for far longer than a measurement.
    private static final Authority AUTHORITY = Authority.create(Instant.now());

    private final ClusterFolder folder;
    private final ClusterShape shape;

    ClusterSetup(ClusterFolder folder, ClusterShape shape) {
        this.folder = folder;
        this.shape = shape;
    }

    /** Call before the files of the nodes are written, which name the authority if there is one. */
    void writeAuthority() throws IOException {
        if (shape.tls()) {
            folder.create();
            DurableFiles.replace(folder.publicAuthority(), AUTHORITY.publicPem(), FileMode.BY_UMASK);
            DurableFiles.replace(folder.authority(), AUTHORITY.pem());
        }
    }

    /** Call when all nodes run. */
    void complete(ClusterFile.Node asked) throws IOException, InterruptedException {
        kvctl(asked, "cluster", "upgrade", "--yes");
        if (shape.tls()) {
            kvctl(asked, "cluster", "secure", "--yes");
            kvctl(asked, "user", "rm", "anonymous");
            Files.deleteIfExists(folder.token());
            DurableFiles.replace(folder.token(), kvctl(asked, "user", "add", "bench", "--write", "*"));
        }
    }

    /** Returns the standard output. Repeats a command that fails, since a new cluster refuses changes until its nodes have met. */
    String kvctl(ClusterFile.Node asked, String... arguments) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            KvctlRun run = once(asked, PATIENT_TIMEOUT, arguments);
            if (run.exitCode() == 0) {
                return run.out();
            }
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "nothing was measured, because 'kvctl " + String.join(" ", arguments) + "' failed for "
                                + PATIENCE.toSeconds() + " s: "
                                + run.err(),
                        "try again when the machine is less busy");
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    KvctlRun once(ClusterFile.Node asked, Duration timeout, String... arguments) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS",
                asked.clientAddress(),
                "KVCTL_CA",
                shape.tls() ? folder.authority().toString() : "none",
                "KVCTL_TIMEOUT",
                timeout.toMillis() + "ms",
                "XDG_CACHE_HOME",
                folder.nodeFolder(asked).toString());
        return KvctlRun.of(environment, folder.root(), arguments);
    }
}
