package dev.quorate.dynamodb.tables;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.dynamodb.tables.VirtualCluster.DEADLINE;
import static dev.quorate.dynamodb.tables.VirtualCluster.DROP_INDEX;
import static dev.quorate.dynamodb.tables.VirtualCluster.NAMED;
import static dev.quorate.dynamodb.tables.VirtualCluster.PLAIN;
import static dev.quorate.dynamodb.tables.VirtualCluster.SORTED;
import static dev.quorate.dynamodb.tables.VirtualCluster.TABLE;
import static dev.quorate.dynamodb.tables.VirtualCluster.addIndex;
import static dev.quorate.dynamodb.tables.VirtualCluster.timeToLive;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.tables.VirtualCluster.Gateway;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Gateways race on one name. {@link VirtualCluster} checks after each call that the table has its bucket and indexes, and each item its key and expiry. */
class CatalogLawTest {
    private static final List<List<String>> REQUESTS = List.of(
            List.of("CreateTable", PLAIN),
            List.of("CreateTable", SORTED),
            List.of("DeleteTable", NAMED),
            List.of("UpdateTable", addIndex("x")),
            List.of("UpdateTable", addIndex("y")),
            List.of("UpdateTable", DROP_INDEX),
            List.of("UpdateTimeToLive", timeToLive(true)),
            List.of("UpdateTimeToLive", timeToLive(false)),
            List.of("DescribeTable", NAMED));

    @Test
    void ofGatewaysThatCreateOneNameExactlyOneSucceeds() {
        forEachSeed(200, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            VirtualCluster cluster = new VirtualCluster();
            List<CompletableFuture<JsonNode>> answers = Stream.of(PLAIN, SORTED, PLAIN)
                    .map(request -> {
                        Gateway gateway = cluster.gateway();
                        gateway.network = (call, method) -> cluster.after(random.nextInt(20), call::deliver);
                        return gateway.send("CreateTable", request);
                    })
                    .toList();
            cluster.run(Duration.ofSeconds(2));

            assertThat(answers.stream()
                            .map(answer -> answer.handle((json, failure) -> failure == null
                                            ? json.at("/TableDescription/TableId")
                                                    .asString()
                                            : Refusals.unwrapped(failure).getMessage())
                                    .getNow("no answer")))
                    .containsExactlyInAnyOrder(
                            cluster.table().id(), "Table already exists: things", "Table already exists: things");
            assertThat(cluster.isSettled()).isTrue();
        });
    }

    @Test
    @Tag("full")
    void everyChangeEndsAndHarmsNoLaterTable() {
        Set<List<String>> succeeded = new HashSet<>();
        forEachSeed(200, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            VirtualCluster cluster = new VirtualCluster();
            List<Gateway> gateways = Stream.generate(cluster::gateway).limit(3).toList();
            gateways.forEach(gateway -> gateway.network = (call, method) -> carry(cluster, random, call, method));
            List<CompletableFuture<?>> answers = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                List<String> request = REQUESTS.get(random.nextInt(REQUESTS.size()));
                answers.add(gateways.get(random.nextInt(3))
                        .send(request.get(0), request.get(1))
                        .thenRun(() -> succeeded.add(request)));
                String id = "item" + random.nextInt(4);
                answers.add(gateways.get(random.nextInt(3))
                        .catalog
                        .table(TABLE)
                        .thenAccept(table ->
                                cluster.after(random.nextLong(2 * DEADLINE.toMillis()), () -> cluster.put(table, id))));
                cluster.administration.lag(random.nextInt(10) == 0);
                cluster.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 50 : 2000)));
            }

            cluster.administration.lag(false);
            gateways.forEach(gateway -> gateway.network = (call, method) -> call.deliver());
            cluster.run(Duration.ofMinutes(1));
            gateways.get(0).call("ListTables", "{}");
            cluster.run(Duration.ofMinutes(1));
            assertThat(cluster.isSettled()).isTrue();
            assertThat(answers)
                    .allMatch(answer -> answer.handle((done, failure) -> failure == null || isExpected(failure))
                            .getNow(false));
            assertThat(gateways)
                    .allMatch(gateway -> gateway.catalog.counts().unfinishedChanges()
                                    + gateway.catalog.counts().cachedTables()
                            == 0);
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(succeeded).containsAll(REQUESTS);
        }
    }

    private static boolean isExpected(Throwable failure) {
        return Refusals.unwrapped(failure) instanceof DynamoException
                || Refusals.of(failure).kind() != Refusal.Kind.FAILED;
    }

    /** A write lands within its deadline, or never. Any other call may land at any time, and any answer may be late. */
    private static void carry(
            VirtualCluster cluster, SplittableRandom random, VirtualCluster.Call call, String method) {
        int fate = random.nextInt(100);
        long lands = fate < 90
                ? random.nextInt(10)
                : random.nextLong(method.equals("replace") ? DEADLINE.toMillis() : 15_000);
        if (fate != 0) {
            cluster.after(lands, call::land);
        }
        if (fate < 3 || fate >= 94) {
            cluster.after(random.nextInt(200), call::fail);
        } else {
            cluster.after(lands + 1 + random.nextInt(fate < 5 ? 15_000 : 10), call::answer);
        }
    }
}
