package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Patience;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class NetworkThreadTest {
    @Test
    void stopEndsTheThreadThatAnExitWouldWaitFor() throws Exception {
        Thread thread = NetworkThread.loop().submit(Thread::currentThread).get();
        NetworkThread.stop();
        thread.join(Patience.LIMIT.toMillis());
        assertThat(thread.isAlive()).isFalse();
    }
}
