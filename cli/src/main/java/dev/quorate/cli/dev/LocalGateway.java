package dev.quorate.cli.dev;

import com.google.gson.JsonObject;
import dev.quorate.cli.bucket.BucketSpec;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.CompanionFile;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TokenFile;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts and stops {@code kvctl redis} for a local cluster, with what the documented libraries need. Call with the lock of the folder. */
final class LocalGateway {
    /** Laravel keeps its cache in database 1. */
    private static final List<String> DATABASES = List.of("redis", "redis-1");

    private static final int USUAL_PORT = 6379;
    private static final int PASSWORD_BYTES = 24;
    private static final String LISTEN = "--listen=127.0.0.1:";
    private static final long SHORTEST_DEADLINE_MILLIS = 100;
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(10);

    /** The user's credentials are meant for another cluster, and the user's JVM options for another command. */
    private static final Map<String, String> VARIABLES = Map.of(
            "KVCTL_BUILD", "never",
            "KVCTL_OPTS", "",
            "KVCTL_OUTPUT", "",
            "KVCTL_TOKEN", "",
            "KVCTL_CERTIFICATE", "",
            "KVCTL_CERTIFICATE_KEY", "");

    private final ClusterFolder folder;
    private final Path launcher;
    private final Consumer<String> progress;

    /** @param launcher of kvctl, which alone knows the gateway's jars and JVM options */
    LocalGateway(ClusterFolder folder, Path launcher, Consumer<String> progress) {
        this.folder = folder;
        this.launcher = launcher;
        this.progress = progress;
    }

    static List<Bucket> buckets() {
        return BucketSpec.parseAll(
                DATABASES.stream().map(name -> name + ":linearizable").toList());
    }

    /**
     * Returns the URL once the gateway serves. One that runs for the same addresses of nodes is left alone.
     *
     * @param timeout for each of the gateway's requests, as far as it allows
     */
    String start(ClusterFile cluster, Duration timeout, Duration patience) throws IOException, InterruptedException {
        CompanionFile former = CompanionFile.ofGateway(folder).orElse(null);
        String root = folder.root().toString();
        if (former != null
                && former.running().isPresent()
                && former.root().equals(root)
                && former.options().equals(options(port(former), cluster))) {
            return urlForClients(folder, port(former));
        }
        stop(folder);
        int wanted = former == null ? USUAL_PORT : port(former);
        int port = FreePorts.from(wanted);
        if (port != wanted) {
            progress.accept("warning: another program has port " + wanted + ", so the gateway takes " + port);
        }
        createPassword();
        List<String> options = options(port, cluster);
        long logBegin = Files.exists(folder.gatewayLog()) ? Files.size(folder.gatewayLog()) : 0;
        ProcessIdentity process = DetachedProcess.launchRecorded(
                command(options, timeout),
                true,
                folder.root(),
                VARIABLES,
                folder.gatewayLog(),
                started -> new CompanionFile(options, root, started).write(folder, folder.gateway()));
        awaitServing(process, url(port), logBegin, patience, former == null);
        return urlForClients(folder, port);
    }

    /** Without one, every account of the machine could use the token, which only this one may read. */
    private void createPassword() throws IOException {
        if (isSecure() && !Files.exists(folder.gatewayPassword())) {
            byte[] password = new byte[PASSWORD_BYTES];
            new SecureRandom().nextBytes(password);
            DurableFiles.replace(
                    folder.gatewayPassword(), HexFormat.of().formatHex(password) + "\n", FileMode.OWNER_ONLY);
        }
    }

    private boolean isSecure() {
        return Credentials.caOf(folder) != null;
    }

    private List<String> options(int port, ClusterFile cluster) {
        String endpoints =
                cluster.nodes().stream().map(ClusterFile.Node::clientAddress).collect(Collectors.joining(","));
        List<String> options = new ArrayList<>(List.of(LISTEN + port, "--endpoints=" + endpoints));
        if (isSecure()) {
            options.add("--password-file=" + folder.gatewayPassword());
        }
        return options;
    }

    private List<String> command(List<String> options, Duration timeout) {
        List<String> command = new ArrayList<>(
                List.of(launcher.toString(), "redis", "--independent-keys", "--timeout=" + timeout.toMillis() + "ms"));
        long deadlineMillis = Math.max(
                SHORTEST_DEADLINE_MILLIS, Math.min(timeout.toMillis(), QuorateClient.LONGEST_TIMEOUT.toMillis()));
        command.add("--deadline=" + deadlineMillis + "ms");
        DATABASES.forEach(name -> command.add("--bucket=" + name));
        command.addAll(options);
        command.addAll(
                isSecure()
                        ? List.of("--ca=" + folder.publicAuthority(), "--token-file=" + folder.token())
                        : List.of("--ca=none"));
        return command;
    }

    /**
     * The gateway prints its URL on a line of its own when it serves. An open port could be another program's.
     *
     * @param isFirst whether the cluster had no gateway. It then has none after a failure, or every later {@code dev up} would fail too
     */
    private void awaitServing(ProcessIdentity process, String url, long logBegin, Duration patience, boolean isFirst)
            throws IOException, InterruptedException {
        boolean inTime =
                DetachedProcess.await(() -> !process.alive() || logged(logBegin).contains(url), patience);
        if (!inTime || !process.alive()) {
            // Otherwise the next 'dev up' would take it for one that serves.
            stop(folder);
            if (isFirst) {
                Files.delete(folder.gateway());
            }
            throw new CommandFailure(
                    inTime ? ExitCode.FAILURE : ExitCode.DEADLINE,
                    "the nodes run, but the gateway " + (inTime ? "ended before it was ready" : "was not ready in time")
                            + ". The end of its log " + folder.gatewayLog() + ":\n"
                            + NodeLogs.tail(folder.gatewayLog(), logBegin),
                    (inTime ? "fix what the log names" : "allow more time with --wait")
                            + ", then run 'kvctl dev up --redis' again"
                            + (isFirst ? "" : "; for a cluster without a gateway, delete " + folder.gateway()));
        }
        logged(logBegin).stream()
                .filter(line -> line.contains("warning: "))
                .forEach(line -> progress.accept(line.substring(line.indexOf("warning: "))));
    }

    private List<String> logged(long logBegin) {
        try {
            return NodeLogs.tail(folder.gatewayLog(), logBegin)
                    .lines()
                    .map(String::strip)
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** @return whether one was running */
    static boolean stop(ClusterFolder folder) throws IOException, InterruptedException {
        ProcessIdentity process =
                CompanionFile.ofGateway(folder).flatMap(CompanionFile::running).orElse(null);
        if (process == null) {
            return false;
        }
        DetachedProcess.signal("TERM", process);
        if (!DetachedProcess.awaitEnd(process, STOP_PATIENCE)) {
            DetachedProcess.kill(process);
        }
        return true;
    }

    /** A line for {@code dev status}; empty if the cluster has no gateway. */
    static Optional<String> describe(ClusterFolder folder) {
        return CompanionFile.ofGateway(folder)
                .map(gateway -> gateway.running()
                        .map(process -> "the gateway serves " + urlForClients(folder, port(gateway)) + " as process "
                                + process.pid() + "; its log: " + folder.gatewayLog())
                        .orElse("the gateway for Redis clients does not run; start it with: kvctl dev up"));
    }

    static void addTo(JsonObject status, ClusterFolder folder) {
        CompanionFile.ofGateway(folder).ifPresent(gateway -> {
            status.addProperty("redisUrl", urlForClients(folder, port(gateway)));
            gateway.running().ifPresent(process -> status.addProperty("redisPid", process.pid()));
        });
    }

    private static int port(CompanionFile gateway) {
        return gateway.options().stream()
                .filter(option -> option.matches(Pattern.quote(LISTEN) + "[0-9]{1,5}"))
                .map(option -> Integer.valueOf(option.substring(LISTEN.length())))
                .findFirst()
                .orElse(USUAL_PORT);
    }

    /** With the password, if there is one and this account may read it. */
    private static String urlForClients(ClusterFolder folder, int port) {
        return Files.isReadable(folder.gatewayPassword())
                ? url(port)
                        .replace(
                                "//",
                                "//default:"
                                        + TokenFile.read(folder.gatewayPassword())
                                                .strip() + "@")
                : url(port);
    }

    private static String url(int port) {
        return "redis://127.0.0.1:" + port + "/0";
    }
}
