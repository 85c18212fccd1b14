package dev.quorate.cli.dev;

import com.google.gson.JsonObject;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.CompanionFile;
import dev.quorate.cli.local.GatewayKind;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts and stops a gateway of a local cluster, with what the documented libraries need. Call with the lock of the folder. */
final class LocalGateway {
    private static final Pattern URL = Pattern.compile("[a-z]+://127\\.0\\.0\\.1:([0-9]{1,5})(?:/0)?");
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
    private final GatewayKind kind;
    private final GatewayAccess access;
    private final Path launcher;
    private final Consumer<String> progress;
    private int firstPort;
    private LongConsumer launched = pid -> {};

    /** @param launcher of kvctl, which alone knows the gateway's jars and JVM options */
    LocalGateway(ClusterFolder folder, GatewayKind kind, Path launcher, Consumer<String> progress) {
        this.folder = folder;
        this.kind = kind;
        this.access = new GatewayAccess(folder, kind);
        this.launcher = launcher;
        this.progress = progress;
        firstPort = kind.usualPort();
    }

    /**
     * A gateway for one command, which reports no progress. The system chooses its port, so commands that begin together never take the same.
     *
     * @param launched receives the id of its process
     */
    static LocalGateway temporary(ClusterFolder folder, GatewayKind kind, Path launcher, LongConsumer launched) {
        LocalGateway gateway = new LocalGateway(folder, kind, launcher, line -> {});
        gateway.firstPort = 0;
        gateway.launched = launched;
        return gateway;
    }

    /**
     * Returns the URL once the gateway serves. One that runs for the same addresses of nodes is left alone.
     *
     * @param timeout for each of the gateway's requests, as far as it allows
     */
    String start(ClusterFile cluster, Duration timeout, Duration patience) throws IOException, InterruptedException {
        CompanionFile former = CompanionFile.ofGateway(folder, kind).orElse(null);
        String root = folder.root().toString();
        int wanted = former == null ? firstPort : port(former, kind);
        if (former != null
                && former.running().isPresent()
                && former.root().equals(root)
                && former.options().equals(options(wanted, cluster))) {
            return access.urlForClients(wanted);
        }
        stop(folder, kind);
        int port = wanted == 0 ? 0 : FreePorts.from(wanted);
        if (port != wanted) {
            progress.accept("warning: another program has port " + wanted + ", so the gateway takes " + port);
        }
        access.createSecrets();
        List<String> options = options(port, cluster);
        long logBegin = Files.exists(kind.log(folder)) ? Files.size(kind.log(folder)) : 0;
        ProcessIdentity process = DetachedProcess.launchRecorded(
                command(options, timeout), true, folder.root(), VARIABLES, kind.log(folder), started -> {
                    new CompanionFile(options, root, started).write(folder, kind.file(folder));
                    launched.accept(started.pid());
                });
        int served = awaitServing(process, logBegin, patience, former == null);
        if (served != port) {
            new CompanionFile(options(served, cluster), root, process).write(folder, kind.file(folder));
        }
        return access.urlForClients(served);
    }

    private List<String> options(int port, ClusterFile cluster) {
        String endpoints =
                cluster.nodes().stream().map(ClusterFile.Node::clientAddress).collect(Collectors.joining(","));
        List<String> options = new ArrayList<>(List.of(LISTEN + port, "--endpoints=" + endpoints));
        options.addAll(access.optionsForClients());
        return options;
    }

    private List<String> command(List<String> options, Duration timeout) {
        List<String> command =
                new ArrayList<>(List.of(launcher.toString(), kind.command(), "--timeout=" + timeout.toMillis() + "ms"));
        long deadlineMillis = Math.max(
                SHORTEST_DEADLINE_MILLIS, Math.min(timeout.toMillis(), QuorateClient.LONGEST_TIMEOUT.toMillis()));
        command.add("--deadline=" + deadlineMillis + "ms");
        command.addAll(options);
        command.addAll(access.optionsForNodes());
        return command;
    }

    /**
     * The gateway prints its URL on a line of its own when it serves. An open port could be another program's. Returns its port.
     *
     * @param isFirst whether the cluster had no gateway. It then has none after a failure, or every later {@code dev up} would fail too
     */
    private int awaitServing(ProcessIdentity process, long logBegin, Duration patience, boolean isFirst)
            throws IOException, InterruptedException {
        boolean inTime = DetachedProcess.await(
                () -> !process.alive() || servedPort(logBegin).isPresent(), patience);
        if (!inTime || !process.alive()) {
            // Otherwise the next 'dev up' would take it for one that serves.
            stop(folder, kind);
            if (isFirst) {
                Files.delete(kind.file(folder));
            }
            throw new CommandFailure(
                    inTime ? ExitCode.FAILURE : ExitCode.DEADLINE,
                    "the nodes run, but the gateway " + (inTime ? "ended before it was ready" : "was not ready in time")
                            + ". The end of its log " + kind.log(folder) + ":\n"
                            + NodeLogs.tail(kind.log(folder), logBegin),
                    (inTime ? "fix what the log names" : "allow more time with --wait")
                            + ", then run 'kvctl dev up --" + kind.command() + "' again"
                            + (isFirst ? "" : "; for a cluster without a gateway, delete " + kind.file(folder)));
        }
        logged(logBegin).stream()
                .filter(line -> line.contains("warning: "))
                .forEach(line -> progress.accept(line.substring(line.indexOf("warning: "))));
        return servedPort(logBegin).orElseThrow();
    }

    private Optional<Integer> servedPort(long logBegin) {
        return logged(logBegin).stream()
                .map(URL::matcher)
                .filter(Matcher::matches)
                .map(url -> Integer.valueOf(url.group(1)))
                .findFirst();
    }

    private List<String> logged(long logBegin) {
        try {
            return NodeLogs.tail(kind.log(folder), logBegin)
                    .lines()
                    .map(String::strip)
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns those that were running. */
    static List<GatewayKind> stopAll(ClusterFolder folder) throws IOException, InterruptedException {
        List<GatewayKind> stopped = new ArrayList<>();
        for (GatewayKind kind : GatewayKind.values()) {
            if (stop(folder, kind)) {
                stopped.add(kind);
            }
        }
        return stopped;
    }

    private static boolean stop(ClusterFolder folder, GatewayKind kind) throws IOException, InterruptedException {
        ProcessIdentity process = CompanionFile.ofGateway(folder, kind)
                .flatMap(CompanionFile::running)
                .orElse(null);
        if (process == null) {
            return false;
        }
        DetachedProcess.signal("TERM", process);
        if (!DetachedProcess.awaitEnd(process, STOP_PATIENCE)) {
            DetachedProcess.kill(process);
        }
        return true;
    }

    /** For {@code dev status}: a line for each gateway that the cluster has. */
    static List<String> describe(ClusterFolder folder) {
        return Arrays.stream(GatewayKind.values())
                .flatMap(kind ->
                        CompanionFile.ofGateway(folder, kind).map(gateway -> describe(folder, kind, gateway)).stream())
                .toList();
    }

    private static String describe(ClusterFolder folder, GatewayKind kind, CompanionFile gateway) {
        return gateway.running()
                .map(process ->
                        "the gateway serves " + new GatewayAccess(folder, kind).urlForClients(port(gateway, kind))
                                + " as process " + process.pid() + "; its log: " + kind.log(folder))
                .orElse("the gateway for " + kind.title() + " clients does not run; start it with: kvctl dev up");
    }

    static void addTo(JsonObject status, ClusterFolder folder) {
        for (GatewayKind kind : GatewayKind.values()) {
            CompanionFile.ofGateway(folder, kind).ifPresent(gateway -> {
                new GatewayAccess(folder, kind).addTo(status, port(gateway, kind));
                gateway.running().ifPresent(process -> status.addProperty(kind.command() + "Pid", process.pid()));
            });
        }
    }

    private static int port(CompanionFile gateway, GatewayKind kind) {
        return gateway.options().stream()
                .filter(option -> option.matches(Pattern.quote(LISTEN) + "[0-9]{1,5}"))
                .map(option -> Integer.valueOf(option.substring(LISTEN.length())))
                .findFirst()
                .orElse(kind.usualPort());
    }
}
