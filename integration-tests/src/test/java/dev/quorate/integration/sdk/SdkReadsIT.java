package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.ProductionNodes;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Installs each SDK from a git URL, and compares its reads from one node with single calls of the generated stubs, as many at once. It only prints the rates,
 * which need an otherwise idle machine. It runs with {@code -Dsdk.full=true}; {@code -DinFlight=64} changes the number.
 */
@EnabledIfSystemProperty(named = "sdk.full", matches = "true")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SdkReadsIT {
    private static final int IN_FLIGHT = Integer.getInteger("inFlight", 256);
    private static final int KEYS = 10_000;
    private static final int WARM_UP_TURNS = 8;
    private static final int TURNS = 7;

    /** The settings of git stay in the test's folder. */
    private static final String COMMIT = """
            export URL=file://$QUORATE GIT_CONFIG_GLOBAL=$PWD/gitconfig
            git -C $QUORATE init -q; git -C $QUORATE add .
            git -C $QUORATE -c user.name=test -c user.email=test@git.invalid commit -qm copy
            """;

    private Cluster cluster;

    private record Turn(double stubs, double sdk) {}

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = ProductionNodes.start(folder, ClusterPlan.plaintext(1, 74));
        try (QuorateClient client = cluster.client()) {
            var values = IntStream.range(0, KEYS)
                    .boxed()
                    .collect(Collectors.toMap(key -> "key" + key, key -> "v".repeat(100)));
            client.bucket("default", Codec.utf8()).multiPut(values).values().forEach(outcome -> outcome.orElseThrow());
            // For the node's compiler.
            await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ZERO)
                    .during(Duration.ofSeconds(15))
                    .until(() ->
                            !client.bucket("default").multiGet(values.keySet()).isEmpty());
        }
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void installsFromGitAndReportsItsReadsBesideThoseOfStubs(Sdk sdk, @TempDir Path work) throws Exception {
        String arguments = " " + cluster.seeds() + " " + IN_FLIGHT + " " + (WARM_UP_TURNS + TURNS);
        String printed = sdk.install(
                work,
                cluster.seeds(),
                COMMIT + script(sdk).formatted(sdk.fromGit()).strip() + arguments);
        assertThat(printed).isNotNull();
        List<Turn> turns = printed.lines()
                .filter(line -> line.matches("\\d+ \\d+"))
                .skip(WARM_UP_TURNS)
                .map(line -> line.split(" ", -1))
                .map(rates -> new Turn(Double.parseDouble(rates[0]), Double.parseDouble(rates[1])))
                .toList();
        assertThat(turns).hasSize(TURNS);
        double ratio = median(turns, turn -> turn.sdk / turn.stubs);
        System.out.printf(
                "SdkReadsIT: %s, %d in flight: %,.0f reads a second, with stubs %,.0f; %.1f times as many%n",
                sdk.folder, IN_FLIGHT, median(turns, Turn::sdk), median(turns, Turn::stubs), ratio);
    }

    /** With a place for the commands that install the SDK; the last command measures. */
    private static String script(Sdk sdk) {
        return switch (sdk) {
            case PYTHON -> """
                    python3 -m venv venv; . venv/bin/activate
                    %s
                    pip install grpcio-tools googleapis-common-protos
                    python -m grpc_tools.protoc -I $PROTO --python_out=. --grpc_python_out=. $PROTO/quorate/kv/v1/*.proto
                    cp "$REPOSITORY"/integration-tests/sdk-conformance/reads/reads.py .; python reads.py
                    """;
            case TYPESCRIPT -> """
                    %s
                    cp "$REPOSITORY"/integration-tests/sdk-conformance/reads/reads.mjs .; node reads.mjs
                    """;
            case GO -> """
                    go mod init shop
                    %s
                    export GOBIN=$PWD/bin PATH=$PWD/bin:$PATH
                    go install google.golang.org/protobuf/cmd/protoc-gen-go@latest
                    go install google.golang.org/grpc/cmd/protoc-gen-go-grpc@latest
                    cp PROTOC/*.exe bin/protoc; chmod +x bin/protoc
                    protoc -I $PROTO --go_out=. --go_opt=paths=source_relative --go-grpc_out=. --go-grpc_opt=paths=source_relative $PROTO/quorate/kv/v1/*.proto
                    rm cart.go; cp "$REPOSITORY"/integration-tests/sdk-conformance/reads/reads.go .; go mod tidy; go run reads.go
                    """.replace("PROTOC", System.getProperty("protoc"));
        };
    }

    private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        return turns.stream().mapToDouble(figure).sorted().toArray()[turns.size() / 2];
    }
}
