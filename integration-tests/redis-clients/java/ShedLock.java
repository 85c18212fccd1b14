package example;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** ShedLock's provider for Spring Data Redis, on Lettuce: a job's lock has one holder, and lasts at least as long as it was asked to. */
public final class ShedLock {
    public static void main(String[] arguments) {
        URI url = URI.create(System.getenv("REDIS_URL"));
        LettuceConnectionFactory connections = new LettuceConnectionFactory(url.getHost(), url.getPort());
        connections.start();
        try {
            check(new RedisLockProvider(connections));
            check(new RedisLockProvider.Builder(connections).safeUpdate(true).build());
        } finally {
            connections.destroy();
        }
    }

    private static void check(LockProvider locks) {
        String job = UUID.randomUUID().toString();
        SimpleLock first = locks.lock(held(job, Duration.ZERO)).orElseThrow();
        assert locks.lock(held(job, Duration.ZERO)).isEmpty() : "a second holder";
        first.extend(Duration.ofHours(2), Duration.ZERO).orElseThrow().unlock();

        locks.lock(held(job, Duration.ofMinutes(30))).orElseThrow().unlock();
        assert locks.lock(held(job, Duration.ZERO)).isEmpty() : "the lock has ended before its least time";
    }

    private static LockConfiguration held(String job, Duration atLeast) {
        return new LockConfiguration(Instant.now(), job, Duration.ofHours(1), atLeast);
    }
}
