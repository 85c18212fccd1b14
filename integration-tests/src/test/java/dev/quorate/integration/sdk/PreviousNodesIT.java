package dev.quorate.integration.sdk;

import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.FormerRelease;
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

/** Today's SDKs work with the nodes of the previous release. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class PreviousNodesIT {
    private final ConformanceCluster nodes = new ConformanceCluster();
    private Path folder;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void start(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        nodes.startRelease(folder.resolve("nodes"), FormerRelease.PREVIOUS.classPath());
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @TestFactory
    Stream<DynamicTest> theseSdksWorkWithThePreviousNodes() throws Exception {
        Stream<Situation> situations = Situation.all().stream().filter(Situation::meetsThePreviousRelease);
        return SituationTests.of(situations, SdkDrivers.ofToday(folder), nodes);
    }
}
