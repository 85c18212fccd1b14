package dev.quorate.server.grpc.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.runtime.ManualTime;
import dev.quorate.server.metrics.LoopMetrics;
import org.junit.jupiter.api.Test;

class UnaryRedirectTest {
    private final ManualTime time = new ManualTime();
    private final LoopMetrics metrics = new LoopMetrics();
    private final UnaryRedirect redirect = new UnaryRedirect(time, leastAge -> 1, metrics);

    private long redirectedAfter(boolean unfit) {
        redirect.judged(unfit);
        time.pass(UnaryRedirect.NOTICE);
        return metrics.value("client_connections_redirected_total");
    }

    @Test
    void loadBalancersGetTimeToNoticeEachLimp() {
        assertThat(redirectedAfter(false)).isZero();
        assertThat(redirectedAfter(true)).isZero();
        assertThat(redirectedAfter(true)).isOne();
        assertThat(redirectedAfter(false)).isOne();
        assertThat(redirectedAfter(true)).isOne();
        assertThat(redirectedAfter(true)).isEqualTo(2);
    }
}
