package dev.quorate.sdk.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** The other tests of the SDK move the clock themselves. These show that the machine's timers come, and not early. */
class SystemTimeTest {
    private static final ClientTime TIME = ClientTime.SYSTEM;
    private static final long DELAY_NANOS = MILLISECONDS.toNanos(20);

    private final long dueNanos = TIME.nanos() + DELAY_NANOS;

    @Test
    void aTimerRunsOnTheLoopAndAClosedLoopRefusesIt() {
        ClientLoop loop = new ClientLoop("timers", TIME);
        CompletableFuture<Boolean> dueAndOnLoop = new CompletableFuture<>();

        loop.schedule(
                () -> {
                    dueAndOnLoop.complete(isDue() && loop.isCurrentThread());
                    loop.endWhen(() -> true);
                },
                DELAY_NANOS);

        assertThat(dueAndOnLoop.join()).isTrue();
        var unused = loop.eventLoop().terminationFuture().syncUninterruptibly();
        assertThatThrownBy(() -> loop.schedule(() -> {}, DELAY_NANOS)).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void aTimerOffTheLoopNeedsNoClient() {
        CompletableFuture<Boolean> due = new CompletableFuture<>();

        TIME.scheduleOffLoop(() -> due.complete(isDue()), DELAY_NANOS);

        assertThat(due.join()).isTrue();
    }

    @Test
    void aWaitEndsAtItsLimitAndHasOneChanceAfterIt() throws InterruptedException {
        Semaphore room = new Semaphore(0);

        assertThat(TIME.waitUntil(dueNanos, nanos -> room.tryAcquire(nanos, NANOSECONDS)))
                .isFalse();
        assertThat(isDue()).isTrue();

        room.release();
        assertThat(TIME.waitUntil(dueNanos, nanos -> room.tryAcquire(nanos, NANOSECONDS)))
                .isTrue();
    }

    private boolean isDue() {
        return TIME.nanos() - dueNanos >= 0;
    }
}
