package dev.quorate.redis.server;

import dev.quorate.redis.protocol.SizeLimit;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has chosen for a gateway.
 *
 * @param metrics where {@code /metrics}, {@code /servingz} and {@code /readyz} are served; null for nowhere
 * @param independentKeys the statement that the application needs neither atomicity nor order between different keys
 * @param deadline of a step
 * @param passwords null if clients need none
 * @param tls null for plaintext
 */
public record GatewaySettings(
        InetSocketAddress listen,
        @Nullable InetSocketAddress metrics,
        boolean independentKeys,
        Duration deadline,
        @Nullable Passwords passwords,
        @Nullable ServerTls tls,
        Capacity capacity) {

    SizeLimit sizeLimit() {
        return independentKeys ? new SizeLimit(capacity.bulkBytes()) : SizeLimit.ORDINARY;
    }
}
