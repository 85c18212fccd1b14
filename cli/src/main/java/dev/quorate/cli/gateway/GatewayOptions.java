package dev.quorate.cli.gateway;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every gateway. Help loads this class without the gateways' jars, so it must not name a class of those modules. */
public final class GatewayOptions {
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
            description = "Let clients use the gateway's token or certificate without a secret of their own, and listen"
                    + " beyond this machine without a secret or TLS.")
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
            description = "How long the read and the write of a request may take together, from 100ms to 30s. A request"
                    + " may first wait as long for earlier ones on its keys. Default: 2s.")
    Duration deadline = Duration.ofSeconds(2);
}
