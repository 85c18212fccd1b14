package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Installs one SDK as its page says, and runs its linters and its own tests. A language that is missing here is skipped. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SdkPackageChecks {
    private static final Pattern REASON = Pattern.compile("[A-Z_]+");

    private final Sdk sdk;
    private Path work;
    private Cluster cluster;

    SdkPackageChecks(Sdk sdk) {
        this.sdk = sdk;
    }

    /** Returns the folder of the SDK in which {@code scripts/check} runs. */
    abstract Path prepareCheck(Path work) throws IOException, InterruptedException;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        assumeTrue(Sdk.isChosen(sdk.name()));
        work = temporary;
        cluster =
                Cluster.start(work.resolve("node"), ClusterPlan.plaintext(1, 73).inThisJvm());
        for (String bucket : List.of(
                "carts --type set --changes 1h",
                "views --type counter",
                "names --type linearizable",
                "messages --separator /")) {
            ConformanceCluster.administer(cluster, "bucket create " + bucket);
        }
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Order(1)
    @Test
    void theCartOfTheReadmeWorks() throws Exception {
        Sdk.Recipe recipe = sdk.recipe();
        assumeThat(sdk.install(work, cluster.seeds(), recipe.installation()))
                .as("the language and its registry")
                .isNotNull();
        // The program has the SDK's default timeout, which a stall can use up. Adding the book again changes nothing.
        Ended ended = Repetitions.until(
                "the program", () -> Sdk.run(recipe.launch(), work, work.resolve("shop")), run -> !isStarved(run));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out().strip().lines()).last().asString().contains("book");
    }

    private static boolean isStarved(Ended ended) {
        return ended.exitCode() != 0
                && REASON.matcher(ended.err()).results().map(MatchResult::group).anyMatch(Starvation::explainsReason);
    }

    /** It comes second, to find what the commands of the page have installed and compiled. */
    @Order(2)
    @Test
    void passesItsLintersAndTests() throws Exception {
        String script = "unset PYTHONDONTWRITEBYTECODE; QUORATE_TEST_SEED=" + cluster.seeds() + " scripts/check";
        sdk.succeedOrSkip(script, work, prepareCheck(work));
    }
}
