package dev.quorate.cli.redis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code kvctl redis}. */
final class GatewayOptions {
    @Option(
            names = {"-b", "--bucket"},
            required = true,
            paramLabel = "NAME",
            description = "A bucket of the type linearizable. The first is database 0, the next database 1, and so on.")
    List<String> buckets;

    @Option(
            names = "--independent-keys",
            description =
                    "State that the application needs neither atomicity nor order between different keys. This allows"
                            + " commands and transactions with several keys, KEYS, FLUSHDB and FLUSHALL, and runs pipelined"
                            + " commands side by side.")
    boolean independentKeys;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "The address for Redis clients; port 0 takes a free one. Any but a loopback address needs"
                    + " --password-file and --listen-certificate, or --insecure. Default: 127.0.0.1:6379.")
    String listen = "127.0.0.1:6379";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "The password that clients must give, or two of them on two lines.")
    @Nullable
    Path passwordFile;

    @Option(
            names = "--listen-certificate",
            paramLabel = "FILE",
            description = "Serve clients with TLS, with the certificate and key in this PEM file.")
    @Nullable
    Path certificate;

    @Option(
            names = "--listen-certificate-key",
            paramLabel = "FILE",
            description = "The key, if it is not in the file of --listen-certificate.")
    @Nullable
    Path certificateKey;

    @Option(
            names = "--insecure",
            description = "Listen beyond this machine although clients have no password or no TLS.")
    boolean insecure;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description =
                    "Serve /metrics for Prometheus, /readyz for load balancers and /servingz for checks of liveness,"
                            + " without a password or TLS.")
    @Nullable
    String metrics;

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            description = "How long the read and the write of a command may take together, from 100ms to 30s. A command"
                    + " may first wait as long for earlier ones on its key. Default: 2s.")
    Duration deadline = Duration.ofSeconds(2);
}
