package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.proto.admin.v1.GetLoadRequest;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.server.TestSize;
import dev.quorate.server.metrics.LoopMetrics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class WarmUpTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int OPERATIONS = TestSize.of(250, 2500);

    @TempDir
    Path folder;

    private final LoopMetrics metrics = new LoopMetrics();

    @Test
    @Tag("full")
    void runsOperationsUntilTheNodeIsNeededAndLeavesNoTrace() throws Exception {
        Logger audit = (Logger) LoggerFactory.getLogger("audit");
        Thread own = Thread.currentThread();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        // The nodes of other tests write to the same logger.
        lines.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent line) {
                Thread logging = Thread.currentThread();
                return logging == own || isOfWarmUp(logging) ? FilterReply.NEUTRAL : FilterReply.DENY;
            }
        });
        lines.start();
        audit.addAppender(lines);

        try {
            WarmUp warmUp = new WarmUp(folder, LONG, metrics);
            warmUp.run(2, () -> {
                audit.info("of the real node");
                return completedFuture(
                        Optional.of("it is needed").filter(why -> metrics.value("warm_up_operations") > OPERATIONS));
            });
            warmUp.awaitEnd();
        } finally {

            audit.detachAppender(lines);
        }

        assertThat(metrics.value("warm_up_operations")).isGreaterThan(OPERATIONS);
        assertThat(metrics.value("warm_up_seconds")).isPositive();
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSizeGreaterThan(1)
                .containsOnly("of the real node");
        assertNothingIsLeft();
    }

    @Test
    @Tag("full")
    void canEndBeforeItsClusterIsFounded() throws Exception {
        WarmUp warmUp = new WarmUp(folder, LONG, metrics);

        warmUp.run(
                1,
                () -> completedFuture(Optional.of("it is needed")
                        .filter(why -> Files.exists(folder.resolve(WarmUp.FOLDER + "/n0")))));

        assertThat(metrics.value("warm_up_seconds")).isPositive();
        assertNothingIsLeft();
    }

    private void assertNothingIsLeft() {
        awaitNodes().untilAsserted(() -> {
            assertThat(folder).isEmptyDirectory();
            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread ->
                            isOfWarmUp(thread) && thread.getName().matches("(node|warm-up|quorate-upkeep).*"));
        });
    }

    private static boolean isOfWarmUp(Thread thread) {
        ThreadGroup group = thread.getThreadGroup();
        return group != null && group.getName().equals("warm-up");
    }

    @Test
    void deletesWhatAKilledProcessLeftEvenIfItIsOff() throws Exception {
        Files.createFile(
                Files.createDirectories(folder.resolve(WarmUp.FOLDER + "/n0")).resolve("identity"));
        Path own = Files.createFile(folder.resolve("identity"));

        new WarmUp(folder, Duration.ZERO, metrics).run(1, () -> completedFuture(Optional.empty()));

        assertThat(folder.resolve(WarmUp.FOLDER)).doesNotExist();
        assertThat(own).exists();
        assertThat(metrics.value("warm_up_seconds")).isZero();
    }

    @Test
    @Tag("full")
    void aNodeWarmsUpOnlyWhenItReturnsToABusyCluster() throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "loops: 2\nwarmUp: 3s\n")) {
            assertThat(nodes.metric(3, "quorate_warm_up_seconds")).isZero();
            TlsChannels.put(nodes.kv(1).getChannel(), "kept");
            nodes.node(1).withCore(core -> countManyGets(core.shard().replica().node()));
            nodes.stop(3);
            for (int peer = 1; peer <= 2; peer++) {
                var monitoring = MonitoringServiceGrpc.newBlockingStub(nodes.admin(peer));
                awaitNodes("the cluster is busy, and misses only n3").untilAsserted(() -> {
                    List<GetLoadResponse.Node> members = monitoring
                            .getLoad(GetLoadRequest.getDefaultInstance())
                            .getNodesList();
                    assertThat(members.get(0).getLoad().getGetsPerSecond()).isGreaterThan(3000);
                    assertThat(members.get(2).getState()).isEqualTo("SHUTDOWN");
                });
            }

            nodes.startNode(3);

            TlsChannels.eventually(() -> TlsChannels.assertStored(nodes.kv(3).getChannel(), "kept"));
            assertThat(nodes.metric(3, "quorate_warm_up_seconds")).isPositive();
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** The rate of real reads would depend on the machine. */
    private static void countManyGets(NodeContext node) {
        Metrics.Histogram gets = node.metrics().histogram("client_get_nanos", "");
        for (int get = 0; get < 10_000; get++) {
            gets.record(1000);
        }
        node.loop().after(Duration.ofMillis(100), () -> countManyGets(node));
    }
}
