package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NetworkThreadTest {
    @Test
    void stopEndsTheThreadThatAnExitWouldWaitFor() throws Exception {
        Thread thread = NetworkThread.loop().submit(Thread::currentThread).get();
        NetworkThread.stop();
        thread.join(10_000);
        assertThat(thread.isAlive()).isFalse();
    }
}
