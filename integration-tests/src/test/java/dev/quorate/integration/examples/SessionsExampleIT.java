package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the web application of {@code examples/sessions} with several worker processes while a node is killed and restarted. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SessionsExampleIT {
    private static final int SHARED_SESSIONS_OF_A_PHASE = 24;
    private static final String COPY = """
            mkdir -p "$QUORATE"
            tar -C "$REPOSITORY" --exclude=venv --exclude='.*_cache' -c examples/sessions | tar -C "$QUORATE" -x
            """;

    @TempDir
    private static Path work;

    private static Path example() {
        return work.resolve("quorate/examples/sessions");
    }

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void install() throws IOException, InterruptedException {
        Sdk.succeed(COPY, work, work);
        PythonEnvironment.withLinters(
                example(),
                Files.readAllLines(example().resolve("requirements.txt")).toArray(String[]::new));
    }

    /** Runs these commands in the copy of the example, where {@code python}, {@code ruff} and {@code mypy} are those of its environment. */
    private static String said(String commands) throws IOException, InterruptedException {
        String tools = """
                PATH=$PWD/venv/bin:$PATH
                mypy() { python -m mypy --cache-dir '%s' "$@"; }
                """.formatted(PythonEnvironment.mypyCacheOf("examples"));
        return Sdk.succeed(tools + commands, work, example()).said();
    }

    @Test
    void passesItsLintersAndUnitTests() throws Exception {
        String checks = "ruff check; ruff format --check; mypy; python -m unittest";
        assertThat(said(checks)).containsPattern("Ran [1-9]\\d* tests");
    }

    /** It is checked here, where the tools are installed. */
    @Test
    void theSqliteExamplePassesTheSameLinters() throws Exception {
        String checks =
                "for check in 'ruff check' 'ruff format --check' mypy; do $check \"$REPOSITORY/examples/sqlite-copy\"; done";
        assertThat(said(checks)).contains("no issues found in 1 source file");
    }

    @Test
    void theSchedulerExamplePassesTheSameLinters() throws Exception {
        String checks = "cd \"$REPOSITORY/examples/scheduler\";"
                + " ruff check --no-cache; ruff format --no-cache --check; mypy";
        assertThat(said(checks)).contains("no issues found in 4 source files");
    }

    @Test
    void theKubernetesScenariosPassTheSameLinters() throws Exception {
        String checks = "cd \"$REPOSITORY/integration-tests/kubernetes\";"
                + " ruff check --no-cache; ruff format --no-cache --check; mypy";
        assertThat(said(checks)).contains("no issues found");
    }

    @Test
    void theDjangoExampleAndTheTestsOfOutsideLibrariesPassRuff() throws Exception {
        String checks =
                "for folder in examples/django integration-tests/redis-clients/python integration-tests/dynamodb-clients/python; do"
                        + " cd \"$REPOSITORY/$folder\"; ruff check --no-cache; ruff format --no-cache --check; done";
        assertThat(said(checks)).contains("All checks passed");
    }

    @Test
    void everyLogoutEndsItsSessionAndNoCartLosesAnItem() throws Exception {
        try (Cluster cluster = Cluster.start(
                        work.resolve("cluster"), ClusterPlan.of(3, 83).inThisJvmExcept(2));
                SessionsShop shop = new SessionsShop(example(), cluster)) {
            // A worker connects at its first request.
            cluster.createBucket("sessions", "--type", "latest");
            cluster.createBucket("carts", "--type", "set");
            cluster.createBucket(
                    "orders",
                    "--type",
                    "linearizable",
                    "--index=by-customer partition=customer sort=placed:number",
                    "--index=by-status partition=status sort=placed:number");
            try {
                List<Shopper> sessions = shopThroughACrash(cluster, shop);

                // Reading all owners also spreads whatever only the restarted node holds.
                assertNoOwnerHolds(cluster, sessions);
                for (Shopper session : sessions) {
                    session.assertLoggedOut();
                }
                assertACheckoutBuysOnce(cluster, shop);
                assertEachListHasItsOrders(shop);
                assertThat(shop.log().lines().filter(line -> line.contains("Booting worker")))
                        .as("no worker has ended and been replaced")
                        .hasSize(SessionsShop.WORKERS);
                System.out.printf(
                        "SessionsExampleIT: %d sessions, %d changed by several workers, %d adds asked for again%n",
                        sessions.size(),
                        shop.sharedSessions(),
                        sessions.stream().mapToInt(Shopper::repeatedAdds).sum());
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(failure + "\nThe log of the shop:\n" + shop.log(), failure);
            }
        }
    }

    private static void assertACheckoutBuysOnce(Cluster cluster, SessionsShop shop) {
        Shopper buyer = loggedIn(shop, "buyer");
        buyer.changeCart();
        buyer.changeCart();
        assertThat(buyer.checkOutTwice()).containsOnly("item0", "item1");
        assertThat(cluster.operator()
                        .succeeds(cluster.seeds(), "scan", "--bucket", "orders")
                        .out()
                        .lines())
                .map(line -> line.replaceFirst("\"placed\":\\d+,", ""))
                .containsExactlyInAnyOrder(
                        "order/buyer/1\t{\"customer\":\"buyer\",\"status\":\"open\",\"items\":[\"item0\",\"item1\"]}",
                        "sold/item0\t1",
                        "sold/item1\t1");
    }

    /** The buyer has one open order. The regular's do not fit on one page. */
    private static void assertEachListHasItsOrders(SessionsShop shop) {
        Shopper regular = loggedIn(shop, "regular");
        List<String> open = new ArrayList<>(List.of("buyer: item0, item1 (open)"));
        for (int number = 0; number < 22; number++) {
            regular.order("n" + number, "book" + number);
            open.add("regular: book" + number + " (open)");
        }
        Shopper staff = loggedIn(shop, "staff");
        assertThat(staff.ordersAt("/warehouse/open")).isEqualTo(open);

        staff.ship("order/regular/n3");
        staff.ship("order/nobody/1");

        List<String> own = new ArrayList<>(open.subList(1, open.size()));
        own.set(3, "regular: book3 (shipped)");
        Collections.reverse(own);
        open.remove("regular: book3 (open)");
        assertThat(staff.ordersAt("/warehouse/open")).isEqualTo(open);
        assertThat(staff.ordersAt("/warehouse/shipped")).containsExactly("regular: book3 (shipped)");
        assertThat(regular.ordersAt("/orders")).isEqualTo(own);
        assertThat(staff.ordersAt("/orders")).isEmpty();
    }

    private static Shopper loggedIn(SessionsShop shop, String name) {
        Shopper shopper = new Shopper(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), shop.awaitAddress(), name);
        shopper.logIn();
        return shopper;
    }

    private static List<Shopper> shopThroughACrash(Cluster cluster, SessionsShop shop) throws Exception {
        try (Shoppers shoppers = new Shoppers(shop.awaitAddress())) {
            shoppers.shopUntil(
                    "all workers have changed one session",
                    () -> shop.workersBySession().values().stream()
                            .anyMatch(workers -> workers.size() == SessionsShop.WORKERS));
            shopWhile("all nodes run", shoppers, shop);
            cluster.node(2).kill();
            shopWhile("a node is down", shoppers, shop);
            cluster.node(2).moveIntoThisJvm();
            cluster.node(2).start();
            cluster.awaitReady();
            shopWhile("the node is back", shoppers, shop);
            return shoppers.logAllOut();
        }
    }

    /** The system chooses the worker of a request, so a phase lasts until several workers have met in enough sessions. */
    private static void shopWhile(String phase, Shoppers shoppers, SessionsShop shop) throws IOException {
        long goal = shop.sharedSessions() + SHARED_SESSIONS_OF_A_PHASE;
        shoppers.shopWhile(phase);
        shoppers.shopUntil(
                "several workers have changed the same sessions while " + phase, () -> shop.sharedSessions() >= goal);
    }

    private static void assertNoOwnerHolds(Cluster cluster, List<Shopper> sessions) {
        ReadOptions allOwners =
                ReadOptions.DEFAULT.withConsistency(Consistency.ALL).withTimeout(Duration.ofSeconds(30));
        try (QuorateClient client = cluster.client()) {
            for (Shopper session : sessions) {
                assertThat(Starvation.outlast(() -> client.bucket("sessions").get(session.key(), allOwners))
                                .siblings())
                        .as("the login %s", session.key())
                        .isEmpty();
                session.assertIsTheCart(Starvation.outlast(
                        () -> client.bucket("carts", Codec.utf8()).items(session.key(), allOwners)));
            }
        }
    }
}
