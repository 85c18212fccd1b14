package dev.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.refusals.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final List<String> lines = new ArrayList<>();
    private final RefusalLog log = new RefusalLog(loop, lines::add);

    @Test
    void eachKindIsLoggedAtOnceAndThenOnceAMinute() {
        for (String command : List.of("RPUSH", "SADD", "WATCH")) {
            log.record(new Refusal(Refusal.Kind.UNSUPPORTED, command, "a text with a key"));
        }
        log.record(new Refusal(Refusal.Kind.DISK_FULL, "STORAGE_FULL", "a text with a key"));
        loop.runFor(Duration.ofSeconds(59));
        assertThat(lines).hasSize(2);
        loop.runFor(Duration.ofMinutes(5));
        log.record(new Refusal(Refusal.Kind.UNSUPPORTED, "a\r\n\u001b\u0085b", ""));

        assertThat(lines)
                .containsExactly(
                        "warning: 1 request failed because the gateway does not serve the command: RPUSH",
                        "warning: 1 request failed because a node's disk is full: STORAGE_FULL",
                        "warning: 2 requests failed because the gateway does not serve the command: SADD (1), WATCH (1)",
                        "warning: 1 request failed because the gateway does not serve the command: a????b");
        assertThat(log.total(Refusal.Kind.UNSUPPORTED)).isEqualTo(4);
    }

    @Test
    void aFrequentRefusalDoesNotHideARareOne() {
        List.of("CONFIG", "CONFIG", "RENAME", "CONFIG").forEach(this::refuse);
        loop.runFor(Duration.ofSeconds(61));

        assertThat(lines).last().asString().startsWith("warning: 3 requests").endsWith(": CONFIG (2), RENAME (1)");
    }

    @Test
    void aLineNamesTenSubjectsAndCountsTheOthers() {
        IntStream.range(0, 1000).forEach(n -> refuse("C" + n));
        refuse("C1");
        loop.runFor(Duration.ofSeconds(61));

        assertThat(lines).last().asString().contains(": C1 (2), C2 (1), ").endsWith(", C10 (1), others (989)");
    }

    private void refuse(String command) {
        log.record(new Refusal(Refusal.Kind.UNSUPPORTED, command, ""));
    }
}
