package dev.quorate.gateway.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has chosen for a gateway, whatever its protocol.
 *
 * @param metrics where {@code /metrics}, {@code /servingz} and {@code /readyz} are served; null for nowhere
 * @param deadline of a step
 * @param tls null for plaintext
 */
public record ServerSettings(
        InetSocketAddress listen,
        @Nullable InetSocketAddress metrics,
        Duration deadline,
        @Nullable ServerTls tls,
        Capacity capacity) {}
