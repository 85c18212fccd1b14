package dev.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrometheusTextTest {
    /** A loop of a test that has only one thing to do. */
    private static final class InlineLoop implements EventLoop {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }

    private final LoopMetrics metrics = new LoopMetrics();

    @Test
    void countersGaugesAndHistogramsArePublished() throws Exception {
        Metrics.Counter counter = metrics.counter("reads_total", "Reads");
        counter.add(41);
        counter.increment();
        metrics.gauge("queue_bytes", "Queue", () -> 7);
        Metrics.Histogram histogram = metrics.histogram("group_batches", "Batches");
        histogram.record(1);
        histogram.record(3);
        histogram.record(4);
        histogram.record(5);
        try (PrometheusText text = new PrometheusText(OneLoop.of(metrics, new InlineLoop()), new InlineLoop())) {
            assertThat(page(text))
                    .contains("quorate_reads_total 42.0\n")
                    .contains("# HELP quorate_reads_total Reads\n")
                    .contains("quorate_queue_bytes 7.0\n")
                    .contains("quorate_group_batches_bucket{le=\"1.0\"} 1\n")
                    .contains("quorate_group_batches_bucket{le=\"2.0\"} 1\n")
                    .contains("quorate_group_batches_bucket{le=\"4.0\"} 3\n")
                    .contains("quorate_group_batches_bucket{le=\"8.0\"} 4\n")
                    .contains("quorate_group_batches_count 4\n")
                    .contains("quorate_group_batches_sum 13.0\n")
                    .contains("jvm_gc_");

            metrics.counter("later_total", "Registered after the first scrape").increment();
            counter.increment();
            assertThat(page(text)).contains("quorate_later_total 1.0\n").contains("quorate_reads_total 43.0\n");
        }
    }

    @Test
    void metricsComeInBaseUnitsOnly() throws Exception {
        Metrics.Histogram histogram = metrics.histogram("get_nanos", "Time");
        histogram.record(100_000);
        histogram.record(100_001);
        histogram.record(20_000_000_000L);
        metrics.gauge("load_share_served_percent", "Served", () -> 25);
        metrics.gauge("log_lost_lines_total", "Lost", () -> 3);
        metrics.counter("delay_nanos_total", "Delay").add(1_500_000_000);
        try (PrometheusText text = new PrometheusText(OneLoop.of(metrics, new InlineLoop()), new InlineLoop())) {
            String page = page(text);
            assertThat(page)
                    .contains("quorate_get_seconds_bucket{le=\"1.0E-4\"} 1\n")
                    .contains("quorate_get_seconds_bucket{le=\"10.0\"} 2\n")
                    .contains("quorate_get_seconds_sum 20.000200001\n")
                    .contains("quorate_delay_seconds_total 1.5\n")
                    .contains("quorate_load_served_ratio 0.25\n")
                    .contains("# TYPE quorate_log_lost_lines_total counter\n")
                    .doesNotContain("quorate_get_nanos", "quorate_load_share_served_percent");
            assertThat(page.lines().filter(line -> line.startsWith("quorate_get_seconds_bucket")))
                    .hasSize(16 + 1);
        }
    }

    /** The first page takes a second to make, and many may ask meanwhile. */
    @Test
    void allConcurrentRequestsGetAPage() throws Exception {
        NettyEventLoop loop = new NettyEventLoop("test", thrown -> {});
        try (PrometheusText text = new PrometheusText(OneLoop.of(metrics, loop), loop)) {
            List<CompletableFuture<String>> pages = loop.ask(
                    Duration.ofSeconds(20),
                    () -> IntStream.range(0, 100)
                            .mapToObj(scraper -> text.page().toCompletableFuture())
                            .toList());
            for (CompletableFuture<String> page : pages) {
                assertThat(page.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .contains("jvm_memory");
            }
        } finally {
            loop.stop();
        }
    }

    @Test
    void oneNameIsOneCounter() {
        metrics.counter("x_total", "X").increment();
        metrics.counter("x_total", "X").increment();

        assertThat(metrics.value("x_total")).isEqualTo(2);
        assertThatThrownBy(() -> metrics.histogram("x_total", "X")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theLargestValueStillHasABucket() throws Exception {
        Metrics.Histogram histogram = metrics.histogram("huge", "Huge");
        histogram.record(Long.MAX_VALUE);
        histogram.record(0);
        try (PrometheusText text = new PrometheusText(OneLoop.of(metrics, new InlineLoop()), new InlineLoop())) {
            assertThat(page(text)).contains("quorate_huge_bucket{le=\"+Inf\"} 2\n");
        }
    }

    private static String page(PrometheusText text) throws Exception {
        return text.page().toCompletableFuture().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
