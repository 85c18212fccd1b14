package dev.quorate.integration.sdk;

import dev.quorate.integration.cluster.NodeLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Takes all SDKs through the situations with a slow line, against nodes that take values of 1 MiB. The suite's README has the options. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SlowLineIT {
    private final ConformanceCluster nodes = new ConformanceCluster();
    private Path folder;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        nodes.startForLargeValues(folder.resolve("nodes"));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @TestFactory
    Stream<DynamicTest> everySdkSendsEachCallOnce() throws Exception {
        Stream<Situation> situations = Situation.all().stream().filter(situation -> situation.has("line"));
        return SituationTests.of(situations, SdkDrivers.ofToday(folder), nodes);
    }
}
