package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RedisSourceTest {
    @Test
    void aKeyOutlivesTheLastMillisecondThatRedisNames() {
        Instant now = Instant.ofEpochMilli(5000);

        assertThat(RedisSource.expiry(now, 700)).isEqualTo(Instant.ofEpochMilli(5701));
        assertThat(RedisSource.expiry(now.plusNanos(999_999), 0)).isEqualTo(Instant.ofEpochMilli(5001));
        assertThat(RedisSource.expiry(now, RedisSource.NO_TTL)).isNull();
    }
}
