package dev.quorate.cli.redis;

import com.google.gson.JsonObject;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.TokenFile;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.server.Capacity;
import dev.quorate.redis.server.Gateway;
import dev.quorate.redis.server.GatewaySettings;
import dev.quorate.redis.server.Passwords;
import dev.quorate.redis.server.ServerTls;
import dev.quorate.redis.steps.SdkStore;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Wires the gateway to a client of the SDK and to its files, and keeps it running until a signal or an interrupt. */
final class GatewayProcess {
    private final GatewayOptions options;
    private final GlobalOptions global;

    private GatewayProcess(GatewayOptions options, GlobalOptions global) {
        this.options = options;
        this.global = global;
    }

    static void run(GatewayOptions options, GlobalOptions global) throws InterruptedException {
        GatewayProcess process = new GatewayProcess(options, global);
        try (WatchedFiles files = new WatchedFiles(process::log)) {
            GatewaySettings settings = process.settings(files);
            try (QuorateClient client = process.client(files);
                    Gateway gateway = process.listen(settings, client)) {
                process.serve(gateway, settings);
            }
        }
    }

    private GatewaySettings settings(WatchedFiles files) {
        InetSocketAddress listen = StartChecks.address("--listen", options.listen);
        StartChecks.options(options, listen);
        return new GatewaySettings(
                listen,
                options.metrics == null ? null : StartChecks.address("--metrics", options.metrics),
                options.independentKeys,
                options.deadline,
                options.passwordFile == null ? null : passwords(resolved(options.passwordFile), files),
                options.certificate == null ? null : tls(resolved(options.certificate), files),
                Capacity.ofHeap(Runtime.getRuntime().maxMemory()));
    }

    private static Passwords passwords(Path file, WatchedFiles files) {
        try {
            Passwords passwords = new Passwords(WatchedFiles.read(file));
            files.watch("the passwords", List.of(file), () -> passwords.replace(WatchedFiles.read(file)));
            return passwords;
        } catch (IllegalArgumentException unusable) {
            throw new CommandFailure(
                    ExitCode.USAGE, file + " is no password file: " + unusable.getMessage(), null, unusable);
        }
    }

    private ServerTls tls(Path certificate, WatchedFiles files) {
        Path key = options.certificateKey == null ? certificate : resolved(options.certificateKey);
        try {
            ServerTls tls = new ServerTls(Credential.read(certificate, key));
            files.watch(
                    "the certificate", List.of(certificate, key), () -> tls.replace(Credential.read(certificate, key)));
            return tls;
        } catch (PemException | IllegalArgumentException unusable) {
            throw new CommandFailure(ExitCode.USAGE, "--listen-certificate: " + unusable.getMessage(), null, unusable);
        }
    }

    private QuorateClient client(WatchedFiles files) {
        // Before the first connection, for which kvctl would issue itself an administrator's certificate.
        Path authority = Endpoint.of(global).get(0).credentials().authority();
        if (authority != null) {
            StartChecks.authority(authority);
        }
        List<Endpoint> endpoints = Endpoint.checked(global);
        TimedTopology cluster;
        try (ClusterConnection connection = new ClusterConnection(endpoints, global.timeout())) {
            cluster = TimedTopology.of(connection);
        }
        StartChecks.cluster(cluster, options.buckets, this::log);
        try {
            QuorateClient client = authorized(endpoints.get(0).credentials())
                    .seeds(endpoints.stream().map(Endpoint::toString).toList())
                    .clusterId(cluster.topology().getClusterId())
                    .build();
            global.tokenFile()
                    .ifPresent(file ->
                            files.watch("the token", List.of(file), () -> client.rotateToken(TokenFile.read(file))));
            return client;
        } catch (IllegalArgumentException unusable) {
            throw new CommandFailure(
                    ExitCode.USAGE, unusable.getMessage() + "; the gateway was not started", null, unusable);
        }
    }

    /** The SDK reads a certificate's own files: kvctl's temporary copy of the key would outlast a process that halts. */
    private QuorateClient.Builder authorized(Credentials credentials) {
        Path authority = credentials.authority();
        Path certificate = global.certificate().orElse(null);
        if (authority == null || certificate == null) {
            return credentials.configure(QuorateClient.builder());
        }
        QuorateClient.Builder client = QuorateClient.builder()
                .ca(authority)
                .certificate(certificate, global.certificateKey().orElse(certificate));
        return global.token().map(client::token).orElse(client);
    }

    private Gateway listen(GatewaySettings settings, QuorateClient client) {
        SdkStore store = new SdkStore(client, options.buckets, options.deadline);
        store.connect();
        StartChecks.scripts(Interpreter::loadLibrary, this::log);
        try {
            return new Gateway(settings, store, Interpreter::open, this::log);
        } catch (IOException unusable) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    String.valueOf(unusable.getMessage()),
                    "stop the program that has the port, or name another address with --listen or --metrics",
                    unusable);
        }
    }

    private void serve(Gateway gateway, GatewaySettings settings) throws InterruptedException {
        Thread onSignal = new Thread(
                () -> {
                    log("stopping");
                    gateway.close();
                    log("stopped");
                    // Otherwise the JVM would exit with the code of the signal, as after a failure.
                    Runtime.getRuntime().halt(ExitCode.OK.number());
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            announce(gateway, settings);
            new CountDownLatch(1).await();
        } finally {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        }
    }

    private void announce(Gateway gateway, GatewaySettings settings) {
        String url = url(settings.tls() == null ? "redis" : "rediss", settings.listen(), gateway.port(), "/0");
        JsonObject json = new JsonObject();
        json.addProperty("url", url);
        String serving = "serving " + String.join(", ", options.buckets) + " at " + url;
        if (settings.metrics() != null) {
            String metrics = url("http", settings.metrics(), gateway.metricsPort(), "/metrics");
            json.addProperty("metrics", metrics);
            serving += ", with metrics at " + metrics;
        }
        log(serving);
        global.terminal().out().println(global.json() ? json.toString() : url);
        global.terminal().out().flush();
    }

    private static String url(String scheme, InetSocketAddress address, int port, String path) {
        return scheme + "://" + new Endpoint(address.getHostString(), port) + path;
    }

    private Path resolved(Path file) {
        return global.terminal().workingDirectory().resolve(file);
    }

    private void log(String line) {
        global.terminal().err().println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }
}
