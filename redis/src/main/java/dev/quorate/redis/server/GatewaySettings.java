package dev.quorate.redis.server;

import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has chosen for a gateway.
 *
 * @param buckets one for each database
 * @param independentKeys the statement that the application needs no order between different keys, and no atomicity beyond the limits of a transaction
 * @param passwords null if clients need none
 */
public record GatewaySettings(
        ServerSettings server,
        List<String> buckets,
        boolean independentKeys,
        @Nullable Passwords passwords) {

    /** With the full limits, a bulk call has the memory for a transaction with a DEL for each key of the largest answer to KEYS. */
    SizeLimit sizeLimit() {
        return independentKeys ? new SizeLimit(server.capacity().requestBytes() / 4 * 3) : SizeLimit.ORDINARY;
    }
}
