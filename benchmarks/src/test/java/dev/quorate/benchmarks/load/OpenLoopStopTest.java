package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class OpenLoopStopTest {
    @Test
    void aStopStartsNoOperationThatIsNotYetDue() throws InterruptedException {
        Semaphore started = new Semaphore(0);
        AtomicReference<Thread> pacer = new AtomicReference<>();
        Target target = new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                pacer.set(Thread.currentThread());
                started.release();
                completion.completed(null);
            }

            @Override
            public void close() {}
        };
        Work work = Work.random(Mix.half(), KeyDistribution.uniform.over(1), 1);
        OpenLoop loop = new OpenLoop(target, work, 0.001);

        loop.start();
        started.acquire();
        // Until the pacer waits for the second operation.
        await().until(() -> pacer.get().getState() == Thread.State.TIMED_WAITING);
        loop.stop();

        assertThat(started.availablePermits()).isZero();
    }
}
