package dev.quorate.redis.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WatchdogTest {
    private static final Script SCRIPT = script("return 1");

    private final AtomicLong workerNanos = new AtomicLong();
    private final List<String> lastLines = new ArrayList<>();

    @AutoClose
    private final Watchdog watchdog = new Watchdog(workerNanos::get, lastLines::add);

    @Test
    void aScriptIsOverdueAfterOneSecondAndEndsTheProcessAfterFive() {
        Watchdog.Watch watch = watchdog.watch(SCRIPT);
        inspectAfter(60_000);
        inspectAfter(999);
        assertThat(watch.isOverdue()).isFalse();
        inspectAfter(1);
        assertThat(watch.isOverdue()).isTrue();
        inspectAfter(3999);
        assertThat(lastLines).isEmpty();
        inspectAfter(1);
        assertThat(lastLines).singleElement().asString().contains(SCRIPT.digest());
    }

    @Test
    void shortRunsOfOneScriptDoNotAddUp() {
        for (int run = 0; run < 20; run++) {
            try (Watchdog.Watch watch = watchdog.watch(SCRIPT)) {
                inspectAfter(400);
                inspectAfter(400);
                assertThat(watch.isOverdue()).isFalse();
            }
        }
        inspectAfter(60_000);
        assertThat(lastLines).isEmpty();
    }

    @Test
    void anOverdueScriptIsRefusedAndTheNextOneRuns() {
        Interpreter.Calls slow = request -> {
            inspectAfter(600);
            return Reply.OK;
        };
        try (Interpreter lua = new LuaInterpreter(() -> watchdog)) {
            assertThatThrownBy(() -> lua.run(
                            script("for i = 1, 3 do redis.call('ping') end while true do end"),
                            List.of(),
                            List.of(),
                            slow))
                    .hasMessage("the script computed for more than the limit of 1000 ms; nothing was written");
            assertThat(lua.run(script("return redis.call('ping')"), List.of(), List.of(), slow))
                    .isEqualTo(Reply.OK);
        }
        assertThat(lastLines).isEmpty();
    }

    private void inspectAfter(long workerMillis) {
        workerNanos.addAndGet(Duration.ofMillis(workerMillis).toNanos());
        watchdog.inspect();
    }

    private static Script script(String source) {
        return Script.of(Bytes.latin1(source));
    }
}
