package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.VirtualLoop;
import dev.quorate.redis.commands.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final List<String> lines = new ArrayList<>();
    private final RefusalLog log = new RefusalLog(loop, lines::add);

    @Test
    void eachKindIsLoggedAtOnceAndThenOnceAMinute() {
        for (String command : List.of("LPUSH", "SADD", "WATCH")) {
            log.record(new Refusal(Refusal.Kind.UNSUPPORTED, command, "a text with a key"));
        }
        log.record(new Refusal(Refusal.Kind.DISK_FULL, "STORAGE_FULL", "a text with a key"));
        loop.runFor(Duration.ofSeconds(59));
        assertThat(lines).hasSize(2);
        loop.runFor(Duration.ofMinutes(5));
        log.record(new Refusal(Refusal.Kind.UNSUPPORTED, "a\r\n\u001b\u0085b", ""));

        assertThat(lines)
                .containsExactly(
                        "warning: 1 request failed because the gateway does not serve the command; the latest: LPUSH",
                        "warning: 1 request failed because a node's disk is full; the latest: STORAGE_FULL",
                        "warning: 2 requests failed because the gateway does not serve the command; the latest: WATCH",
                        "warning: 1 request failed because the gateway does not serve the command; the latest: a????b");
        assertThat(log.total(Refusal.Kind.UNSUPPORTED)).isEqualTo(4);
    }
}
