package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the web application of {@code examples/sessions} with several worker processes while a node is killed and restarted. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class SessionsExampleIT {
    private static final String INSTALL = """
            tar -C "$REPOSITORY" --exclude=venv --exclude='.*_cache' -c examples/sessions | tar -C "$QUORATE" -x
            cd "$QUORATE/examples/sessions"
            python3 -m venv venv
            venv/bin/pip install --no-compile -r requirements.txt '../../sdk-python[check]'
            """;

    @TempDir
    private static Path work;

    private static Path example() {
        return work.resolve("quorate/examples/sessions");
    }

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void install() throws IOException, InterruptedException {
        assumeTrue(Sdk.PYTHON.install(work, "", INSTALL) != null, "python3 or its registry is missing");
    }

    @Test
    void passesItsLintersAndUnitTests() throws Exception {
        String checks = "PATH=$PWD/venv/bin:$PATH; ruff check; ruff format --check; mypy; python -m unittest";
        assertThat(Sdk.succeed(checks, work, example()).said()).containsPattern("Ran [1-9]\\d* tests");
    }

    /** It is checked here, where the tools are installed. */
    @Test
    void theSqliteExamplePassesTheSameLinters() throws Exception {
        String checks =
                "PATH=$PWD/venv/bin:$PATH; for check in 'ruff check' 'ruff format --check' mypy; do $check \"$REPOSITORY/examples/sqlite-copy\"; done";
        assertThat(Sdk.succeed(checks, work, example()).said()).contains("no issues found in 1 source file");
    }

    @Test
    void theSchedulerExamplePassesTheSameLinters() throws Exception {
        String checks = "PATH=$PWD/venv/bin:$PATH; cache=$PWD/.mypy_cache; cd \"$REPOSITORY/examples/scheduler\";"
                + " ruff check --no-cache; ruff format --no-cache --check; mypy --cache-dir \"$cache\"";
        assertThat(Sdk.succeed(checks, work, example()).said()).contains("no issues found in 4 source files");
    }

    @Test
    void theDjangoExampleAndTheTestsOfRedisLibrariesPassRuff() throws Exception {
        String checks =
                "PATH=$PWD/venv/bin:$PATH; for folder in examples/django integration-tests/redis-clients/python; do"
                        + " cd \"$REPOSITORY/$folder\"; ruff check --no-cache; ruff format --no-cache --check; done";
        assertThat(Sdk.succeed(checks, work, example()).said()).contains("All checks passed");
    }

    @Test
    @Extended
    void everyLogoutEndsItsSessionAndNoCartLosesAnItem() throws Exception {
        try (Cluster cluster = Cluster.start(work.resolve("cluster"), ClusterPlan.of(3, 83));
                SessionsShop shop = new SessionsShop(example(), cluster)) {
            // A worker connects at its first request.
            cluster.administer("bucket", "create", "sessions", "--type", "latest");
            cluster.administer("bucket", "create", "carts", "--type", "set");
            try {
                List<Shopper> sessions = shopThroughACrash(cluster, shop);

                // Reading all owners also spreads whatever only the restarted node holds.
                assertNoOwnerHolds(cluster, sessions);
                for (Shopper session : sessions) {
                    session.assertLoggedOut();
                }
                long shared = shop.workersBySession().values().stream()
                        .filter(workers -> workers.size() > 1)
                        .count();
                assertThat(shared).as("sessions that several workers changed").isGreaterThan(sessions.size() / 2);
                int repeated = sessions.stream().mapToInt(Shopper::repeatedAdds).sum();
                assertThat(repeated)
                        .as("adds that were repeated, and whose items may therefore return")
                        .isLessThan(sessions.stream().mapToInt(Shopper::adds).sum() / 4);
                System.out.printf(
                        "SessionsExampleIT: %d sessions, %d changed by several workers, %d adds repeated%n",
                        sessions.size(), shared, repeated);
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(failure + "\nThe log of the shop:\n" + shop.log(), failure);
            }
        }
    }

    private static List<Shopper> shopThroughACrash(Cluster cluster, SessionsShop shop) throws Exception {
        try (Shoppers shoppers = new Shoppers(shop.awaitAddress())) {
            shoppers.shopUntil(
                    "all workers have changed one session",
                    () -> shop.workersBySession().values().stream()
                            .anyMatch(workers -> workers.size() == SessionsShop.WORKERS));
            shoppers.shopWhile("all nodes run");
            cluster.node(2).kill();
            shoppers.shopWhile("a node is down");
            cluster.node(2).start();
            cluster.awaitReady();
            shoppers.shopWhile("the node is back");
            return shoppers.logAllOut();
        }
    }

    private static void assertNoOwnerHolds(Cluster cluster, List<Shopper> sessions) {
        ReadOptions allOwners =
                ReadOptions.DEFAULT.withConsistency(Consistency.ALL).withTimeout(Duration.ofSeconds(30));
        try (QuorateClient client = cluster.client()) {
            for (Shopper session : sessions) {
                assertThat(client.bucket("sessions")
                                .get(session.key(), allOwners)
                                .siblings())
                        .as("the login %s", session.key())
                        .isEmpty();
                session.assertIsTheCart(client.bucket("carts", Codec.utf8()).items(session.key(), allOwners));
            }
        }
    }
}
