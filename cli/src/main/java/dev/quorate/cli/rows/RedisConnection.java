package dev.quorate.cli.rows;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The connection of one import to Redis, whose reads all pass the {@link RedisChecks}. It is opened again when it breaks, because servers and proxies close a
 * connection that is idle while the import waits for the cluster or for its rate.
 */
final class RedisConnection implements AutoCloseable {
    /** For each read. The first only finds out that an idle connection was closed. */
    private static final int ATTEMPTS = 3;

    private final Supplier<Jedis> connector;
    private final RedisChecks checks;
    private @Nullable Jedis redis;
    private boolean answered;
    private boolean refusesInfo;

    RedisConnection(Supplier<Jedis> connector, RedisChecks checks) {
        this.connector = connector;
        this.checks = checks;
    }

    /** Whether any read has succeeded, which shows that the address and the password are right. */
    boolean hasAnswered() {
        return answered;
    }

    /** @param read may be repeated, so it must have no effect but its result */
    <T> T read(Function<Jedis, T> read) {
        for (int attempt = 1; ; attempt++) {
            try {
                Jedis open = open();
                T result = read.apply(open);
                checks.check(info(open), attempt > 1);
                answered = true;
                return result;
            } catch (JedisConnectionException broken) {
                close();
                if (!answered || attempt == ATTEMPTS) {
                    throw broken;
                }
            }
        }
    }

    private Jedis open() {
        Jedis open = redis;
        if (open == null) {
            open = connector.get();
            redis = open;
            try {
                // Otherwise the import would make all keys look recently used, and the server would evict the wrong
                // ones.
                open.clientNoTouchOn();
            } catch (JedisDataException refused) {
                // It needs Redis 7.2 and a right of its own, and the rows are the same without it.
            }
        }
        return open;
    }

    private String info(Jedis open) {
        try {
            return refusesInfo ? "" : open.info();
        } catch (JedisDataException refused) {
            if (answered) {
                throw refused;
            }
            refusesInfo = true;
            return "";
        }
    }

    @Override
    public void close() {
        Jedis open = redis;
        redis = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (JedisConnectionException broken) {
            // Jedis has closed the socket, and only failed to send commands whose answers are not needed any more.
        }
    }
}
