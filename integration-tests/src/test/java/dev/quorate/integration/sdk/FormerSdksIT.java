package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The SDKs of former releases work with today's nodes, and the programs that were written for them with today's SDKs. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class FormerSdksIT {
    private final ConformanceCluster nodes = new ConformanceCluster();
    private Path folder;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        nodes.startInThisJvm(folder.resolve("nodes"));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @TestFactory
    Stream<DynamicTest> theSdksWithoutTypesAndTheirProgramsStillWork() throws Exception {
        FormerSdks former = FormerSdks.unpack(FormerRelease.WITHOUT_TYPES, folder.resolve("without-types"));
        SdkDrivers drivers =
                new SdkDrivers().add(", former SDK", former::sdk).add(SdkDrivers.FORMER_PROGRAM, former::program);
        return SituationTests.of(former.situations().stream(), drivers, nodes);
    }

    @TestFactory
    Stream<DynamicTest> theSdksWithoutSharesWorkWithTheseNodes() throws Exception {
        FormerSdks former = FormerSdks.unpack(FormerRelease.WITHOUT_SHARES, folder.resolve("without-shares"));
        Situation groups = Situation.of(
                "Groups: an earlier SDK reads and writes keys, and gets no scan that it would resume at the wrong place",
                "use {bucket: messages}",
                "put {value: v}",
                "get -> {value: v}",
                "scan {prefix: '$'} -> {error: WRONG_BUCKET_TYPE}");
        Stream<Situation> situations = former.situations().stream().filter(Situation::isQuickAndDirect);
        return SituationTests.of(Stream.concat(situations, Stream.of(groups)), former.allSdks(), nodes);
    }

    @TestFactory
    Stream<DynamicTest> theSdksWithoutWindowsWorkWithTheseNodes() throws Exception {
        return quickSituationsOf(FormerSdks.unpack(FormerRelease.WITHOUT_WINDOWS, folder.resolve("without-windows")));
    }

    @TestFactory
    Stream<DynamicTest> theSdksOfTheReleaseWithoutRescuesWorkWithTheseNodes() throws Exception {
        return quickSituationsOf(FormerSdks.unpack(FormerRelease.WITHOUT_RESCUES, folder.resolve("without-rescues")));
    }

    @TestFactory
    Stream<DynamicTest> theSdksWithoutTransactionsWorkWithTheseNodes() throws Exception {
        return quickSituationsOf(
                FormerSdks.unpack(FormerRelease.WITHOUT_TRANSACTIONS, folder.resolve("without-transactions")));
    }

    @TestFactory
    Stream<DynamicTest> thePreviousSdksWorkWithTheseNodes() throws Exception {
        return quickSituationsOf(FormerSdks.unpack(FormerRelease.PREVIOUS, folder.resolve("previous")));
    }

    /** Each SDK adds to a key that transactions change all the time, together with its twin. */
    @Test
    void theSdksWithoutTransactionsWorkBesideThem() throws Throwable {
        FormerSdks former =
                FormerSdks.unpack(FormerRelease.WITHOUT_TRANSACTIONS, folder.resolve("beside-transactions"));
        SdkDrivers drivers = former.allSdks();
        Situation adding = Situation.of(
                "Increments of a key that transactions lock",
                "use {bucket: names, codec: text, key: shared}",
                "increment {times: 20}",
                "get -> {value: '*'}",
                "scan {prefix: shared} -> {count: 1}");
        try (QuorateClient client = nodes.cluster().client();
                SdkDrivers.Running running = drivers.start()) {
            Bucket<Long> numbers = client.bucket(
                    "names",
                    Codec.of(
                            number -> Long.toString(number).getBytes(StandardCharsets.UTF_8),
                            digits -> Long.valueOf(new String(digits, StandardCharsets.UTF_8))));
            FutureTask<Map<String, String>> failures = new FutureTask<>(() -> nodes.run(adding, running.byName()));
            new Thread(failures, "earlier SDKs").start();
            long transactions = 0;
            do {
                Transaction both = client.transaction()
                        .increment(numbers, "shared", 1000)
                        .increment(numbers, "twin", 1000)
                        .requestId("beside " + ++transactions);
                Starvation.outlast(both::commit);
            } while (!failures.isDone());

            assertThat(failures.get()).isEmpty();
            assertThat(numbers.get("twin").value()).isEqualTo(1000 * transactions);
            assertThat(numbers.get("shared").value())
                    .isEqualTo(1000 * transactions + 20L * running.byName().size());
        }
    }

    private Stream<DynamicTest> quickSituationsOf(FormerSdks former) throws Exception {
        Stream<Situation> situations = former.situations().stream().filter(Situation::meetsThePreviousRelease);
        return SituationTests.of(situations, former.allSdks(), nodes);
    }
}
