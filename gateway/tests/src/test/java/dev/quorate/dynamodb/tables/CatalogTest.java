package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.tables.VirtualCluster.BUCKET;
import static dev.quorate.dynamodb.tables.VirtualCluster.DROP_INDEX;
import static dev.quorate.dynamodb.tables.VirtualCluster.NAMED;
import static dev.quorate.dynamodb.tables.VirtualCluster.PLAIN;
import static dev.quorate.dynamodb.tables.VirtualCluster.SORTED;
import static dev.quorate.dynamodb.tables.VirtualCluster.TABLE;
import static dev.quorate.dynamodb.tables.VirtualCluster.addIndex;
import static dev.quorate.dynamodb.tables.VirtualCluster.creation;
import static dev.quorate.dynamodb.tables.VirtualCluster.timeToLive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.tables.VirtualCluster.Gateway;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.proto.admin.v1.Index;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The calls on tables as a client sees them. */
class CatalogTest {
    private static final String ARN = "'ResourceArn': 'arn:aws:dynamodb:eu-west-1:123456789012:table/things'";

    private final VirtualCluster cluster = new VirtualCluster();
    private final Gateway gateway = cluster.gateway();

    @Test
    void aTableIsUsableAtOnceAlsoIfItsNameIsUsedAgainAndAgain() {
        Gateway other = cluster.gateway();
        for (int round = 0; round < 5; round++) {
            long start = cluster.loop.nanos();
            assertThat(gateway.call("CreateTable", SORTED)
                            .at("/TableDescription/TableStatus")
                            .asString())
                    .isEqualTo("ACTIVE");
            assertThat(gateway.definition()).isEqualTo(cluster.table());
            assertThat(cluster.items()).isEmpty();
            cluster.put(other.definition(), "a");
            assertThat(gateway.call("DeleteTable", NAMED)
                            .at("/TableDescription/TableStatus")
                            .asString())
                    .isEqualTo("DELETING");
            assertFails(gateway::definition, ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found");
            assertFails(
                    () -> gateway.call("DescribeTable", NAMED),
                    ErrorType.RESOURCE_NOT_FOUND,
                    "Table: things not found");
            assertThat(Duration.ofNanos(cluster.loop.nanos() - start)).isLessThan(Duration.ofSeconds(1));
        }
        cluster.run(Duration.ofMinutes(1));
        assertThat(cluster.administration.bucket(BUCKET)).isNull();
        assertThat(cluster.store.get(Catalog.keyOf("ns", TABLE))).isNull();
        assertThat(gateway.catalog.counts().unfinishedChanges()).isZero();
    }

    @Test
    void aBusyTableNeverWaitsForItsDefinitionAndReadsItTwiceASecond() {
        gateway.call("CreateTable", PLAIN);
        cluster.run(Duration.ofSeconds(1));
        gateway.definition();
        long reads = gateway.catalog.counts().definitionReads();
        for (int i = 0; i < 1000; i++) {
            cluster.run(Duration.ofMillis(10));
            assertThat(gateway.catalog.table(TABLE)).isCompleted();
        }
        assertThat(gateway.catalog.counts().definitionReads() - reads).isBetween(19L, 20L);
    }

    @Test
    void neitherUnknownNorIdleTablesStayInMemory() {
        gateway.call("CreateTable", PLAIN);
        gateway.definition();
        List<CompletableFuture<TableDefinition>> unknown = IntStream.range(0, 100)
                .mapToObj(i -> gateway.catalog.table("unknown" + i % 50))
                .toList();
        cluster.run(Duration.ofMillis(10));
        assertThat(unknown).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(gateway.catalog.counts().cachedTables()).isOne();
        cluster.run(Catalog.MAX_AGE);
        assertThat(gateway.catalog.counts().cachedTables()).isZero();
    }

    @Test
    void theDefinitionsOfSeveralTablesAreFreshAtOneMoment() {
        gateway.call("CreateTable", PLAIN);
        gateway.call("CreateTable", creation("others"));
        gateway.definition();
        cluster.run(Duration.ofMillis(400));
        cluster.gateway().call("UpdateTimeToLive", timeToLive(true));
        CompletableFuture<VirtualCluster.Call> slow = gateway.hold("read");
        CompletableFuture<Map<String, TableDefinition>> both = gateway.catalog.tables(List.of(TABLE, "others"));
        cluster.after(700, slow.join()::deliver);

        assertThat(cluster.await(both).get(TABLE).timeToLive().expiringAttribute())
                .isEqualTo("ends");
        assertFails(
                () -> cluster.await(gateway.catalog.tables(List.of(TABLE, "missing"))),
                ErrorType.RESOURCE_NOT_FOUND,
                "not found");
    }

    @Test
    void aSecondReadTellsADeletedTableFromALateNode() {
        gateway.call("CreateTable", PLAIN);
        assertThat(cluster.await(gateway.catalog.reread(TABLE))).isEqualTo(gateway.definition());
        cluster.gateway().call("DeleteTable", NAMED);

        assertThat(gateway.catalog.table(TABLE)).isCompleted();
        assertFails(() -> cluster.await(gateway.catalog.reread(TABLE)), ErrorType.RESOURCE_NOT_FOUND, "not found");
    }

    @Test
    void aNodeThatDeniesTheNamespaceDoesNotHideItsTables() {
        gateway.call("CreateTable", PLAIN);
        cluster.store.network = new MemoryAdministration(cluster.store).denyingUnknownBuckets();
        assertRefused(gateway::definition, Refusal.Kind.UNAVAILABLE, "does not know the bucket ns yet");
    }

    @Test
    void listsTablesInPagesWithoutTheDeletedOnes() {
        assertThat(gateway.call("ListTables", "{}")).hasToString("{\"TableNames\":[]}");
        Stream.of("eee", "bbb", "ccc", "aaa", "ddd", "fff")
                .forEach(name -> gateway.call("CreateTable", creation(name)));
        Stream.of("bbb", "ccc", "fff").forEach(name -> gateway.call("DeleteTable", "{'TableName': '" + name + "'}"));

        assertThat(gateway.call("ListTables", "{'Limit': 2}"))
                .hasToString("{\"TableNames\":[\"aaa\",\"ddd\"],\"LastEvaluatedTableName\":\"ddd\"}");
        assertThat(gateway.call("ListTables", "{'Limit': 2, 'ExclusiveStartTableName': 'aaa'}"))
                .hasToString("{\"TableNames\":[\"ddd\",\"eee\"]}");
        assertFails(
                () -> gateway.call("ListTables", "{'Limit': 101}"), ErrorType.VALIDATION, "less than or equal to 100");
    }

    @Test
    void anIndexIsCreatingUntilItsBuildEnds() {
        gateway.call("CreateTable", PLAIN);
        cluster.administration.holdsBuilds = true;
        assertThat(gateway.call("UpdateTable", addIndex("x"))
                        .at("/TableDescription/GlobalSecondaryIndexes/0/IndexStatus")
                        .asString())
                .isEqualTo("CREATING");
        assertFails(() -> cluster.await(gateway.catalog.source(TABLE, "by-x")), ErrorType.VALIDATION, "backfilling");
        assertThat(cluster.log).isEmpty();
        cluster.run(Duration.ofSeconds(30));
        assertThat(cluster.log).singleElement().asString().contains("stands still");

        cluster.administration.finishBuilds();
        cluster.runUntil(cluster::isSettled);
        assertThat(cluster.await(gateway.catalog.source(TABLE, "by-x")).index().name())
                .isEqualTo("by-x");

        gateway.call("UpdateTable", DROP_INDEX);
        assertThat(cluster.administration.index(BUCKET, "by-x")).isNull();
        assertFails(
                () -> cluster.await(gateway.catalog.source(TABLE, "by-x")),
                ErrorType.VALIDATION,
                "does not have the specified index");
    }

    @Test
    void thePassGivesEachItemItsExpiryAndTakesItAway() {
        gateway.call("CreateTable", PLAIN);
        IntStream.range(0, 3).forEach(i -> cluster.put(cluster.table(), "future" + i));
        cluster.put(cluster.table(), "past", Duration.ofHours(-1));
        cluster.put(cluster.table(), "ancient", Duration.ofDays(-6 * 365));

        gateway.call("UpdateTimeToLive", timeToLive(true));
        assertThat(cluster.isSettled()).isFalse();
        assertThat(timeToLiveStatus()).isEqualTo("ENABLED");
        cluster.runUntil(cluster::isSettled);
        assertThat(timeToLiveStatus()).isEqualTo("ENABLED");
        assertThat(cluster.items()).hasSize(4);
        assertThat(gateway.catalog.counts().rewrittenItems()).isEqualTo(4);

        gateway.finish("UpdateTimeToLive", timeToLive(false));
        assertThat(timeToLiveStatus()).isEqualTo("DISABLED");
        cluster.run(Duration.ofDays(2));
        assertThat(cluster.items()).hasSize(4);
    }

    private String timeToLiveStatus() {
        return gateway.call("DescribeTimeToLive", NAMED)
                .at("/TimeToLiveDescription/TimeToLiveStatus")
                .asString();
    }

    @Test
    void keepsTagsAndProtectsAgainstDeletion() {
        gateway.call("CreateTable", PLAIN);
        List<CompletableFuture<JsonNode>> tagged = Stream.of("a", "b", "c")
                .map(key -> cluster.gateway()
                        .send("TagResource", "{" + ARN + ", 'Tags': [{'Key': '" + key + "', 'Value': '1'}]}"))
                .toList();
        tagged.forEach(cluster::await);
        gateway.call("UntagResource", "{" + ARN + ", 'TagKeys': ['b']}");
        assertThat(gateway.call("ListTagsOfResource", "{" + ARN + "}").findValuesAsString("Key"))
                .containsExactly("a", "c");

        gateway.call("UpdateTable", "{'TableName': 'things', 'DeletionProtectionEnabled': true}");
        assertFails(() -> gateway.call("DeleteTable", NAMED), ErrorType.VALIDATION, "protected against deletion");
        gateway.call("UpdateTable", "{'TableName': 'things', 'DeletionProtectionEnabled': false}");
        gateway.call("DeleteTable", NAMED);
        assertThat(cluster.table()).isNull();
    }

    @Test
    void givesTheFixedAnswers() {
        assertFails(() -> gateway.call("DescribeContinuousBackups", NAMED), ErrorType.TABLE_NOT_FOUND, "things");
        gateway.call("CreateTable", PLAIN);
        assertThat(gateway.call("DescribeContinuousBackups", NAMED).findValuesAsString("PointInTimeRecoveryStatus"))
                .containsExactly("DISABLED");
        assertThat(gateway.call("DescribeEndpoints", "{}").findValuesAsString("Address"))
                .containsExactly("gateway:8000");
        assertThat(gateway.call("DescribeLimits", "{}")
                        .get("TableMaxReadCapacityUnits")
                        .asInt())
                .isEqualTo(40_000);
        assertFails(() -> gateway.call("DescribeLimits", "{'Other': 1}"), ErrorType.VALIDATION, "Other");
    }

    @Test
    void aUserThatIsNoAdminUsesTablesAndChangesNone() {
        gateway.call("CreateTable", PLAIN);
        TableDefinition before = cluster.table();
        cluster.administration.admin = false;

        assertThat(gateway.definition()).isEqualTo(before);
        assertRefused(() -> gateway.call("CreateTable", creation("others")), Refusal.Kind.DENIED, "admin");
        assertRefused(() -> gateway.call("DeleteTable", NAMED), Refusal.Kind.DENIED, "admin");
        assertRefused(() -> gateway.call("UpdateTimeToLive", timeToLive(true)), Refusal.Kind.DENIED, "admin");
        // Many programs create their table at each start, and expect this error.
        assertFails(() -> gateway.call("CreateTable", PLAIN), ErrorType.RESOURCE_IN_USE, "Table already exists");
        assertThat(cluster.table()).isEqualTo(before);
        assertThat(gateway.call("ListTables", "{}").get("TableNames")).hasSize(1);
    }

    @Test
    void aGatewayThatCannotFinishAChangeRestsAndSaysSo() {
        gateway.call("CreateTable", PLAIN);
        CompletableFuture<VirtualCluster.Call> drop = gateway.hold("dropBucket");
        var unused = gateway.send("DeleteTable", NAMED);
        cluster.await(drop);
        cluster.administration.admin = false;

        Gateway other = cluster.gateway();
        for (int second = 0; second < 20; second++) {
            other.call("DescribeTable", NAMED);
            cluster.run(Duration.ofSeconds(1));
        }
        assertThat(other.catalog.counts().failedSteps()).isOne();
        assertThat(cluster.log)
                .singleElement()
                .asString()
                .contains("cannot finish the change of the table things: the user is no admin");
    }

    @Test
    void refusesAClusterBelowLevel12() {
        cluster.administration.level = 11;
        assertFails(
                () -> gateway.call("CreateTable", PLAIN),
                ErrorType.VALIDATION,
                "has level 11, and tables need level 12");
        assertThat(cluster.administration.bucket("ns")).isNull();
    }

    @Test
    void takesBackWhatTheClusterRefusesToCreate() {
        gateway.call("CreateTable", PLAIN);
        cluster.administration.refusal = "at most 1000 buckets";

        assertFails(
                () -> gateway.call("CreateTable", creation("others")),
                ErrorType.LIMIT_EXCEEDED,
                "at most 1000 buckets");
        assertFails(() -> gateway.call("UpdateTable", addIndex("x")), ErrorType.LIMIT_EXCEEDED, "at most 1000 buckets");
        assertThat(gateway.call("ListTables", "{}").get("TableNames")).hasSize(1);
        assertThat(cluster.table().indexes()).isEmpty();
    }

    @Test
    void aRefusedIndexTakesTheOtherChangesOfItsRequestBack() {
        gateway.call("CreateTable", PLAIN);
        gateway.finish("UpdateTable", addIndex("y").replace("by-x", "by-y"));
        TableDefinition before = cluster.table();
        cluster.administration.refusal = "at most 1000 buckets";
        String units = "'ProvisionedThroughput': {'ReadCapacityUnits': 1, 'WriteCapacityUnits': 2}";
        String request = addIndex("x")
                .replace(
                        "'things',",
                        "'things', 'DeletionProtectionEnabled': true, 'BillingMode': 'PROVISIONED', " + units + ",")
                .replace("'ALL'}}}", "'ALL'}, " + units + "}}, {'Update': {'IndexName': 'by-y', " + units + "}}");

        assertFails(() -> gateway.call("UpdateTable", request), ErrorType.LIMIT_EXCEEDED, "at most 1000 buckets");

        assertThat(cluster.table()).isEqualTo(before);
    }

    @Test
    void aRefusedIndexNeitherFailsNorUndoesAnotherRequest() {
        gateway.call("CreateTable", PLAIN);
        cluster.administration.refusal = "at most 1000 buckets";
        CompletableFuture<VirtualCluster.Call> held = gateway.hold("createIndex");
        CompletableFuture<JsonNode> refused = gateway.send(
                "UpdateTable",
                addIndex("x").replace("'things',", "'things', 'TableClass': 'STANDARD_INFREQUENT_ACCESS',"));
        cluster.await(held);
        CompletableFuture<JsonNode> other =
                gateway.send("UpdateTable", "{'TableName': 'things', 'DeletionProtectionEnabled': true}");
        cluster.runUntil(() -> cluster.table().settings().deletionProtection());

        held.join().deliver();

        cluster.await(other);
        assertFails(() -> cluster.await(refused), ErrorType.LIMIT_EXCEEDED, "at most 1000 buckets");
        assertThat(cluster.table().settings().deletionProtection()).isTrue();
        assertThat(cluster.table().settings().tableClass()).isEqualTo(TableSettings.TableClass.STANDARD);
    }

    @Test
    void neitherDropsNorTakesOverABucketWithKeys() {
        gateway.call("CreateTable", PLAIN);
        cluster.put(cluster.table(), "a");
        cluster.store.put(Catalog.keyOf("ns", TABLE), null);

        assertFails(() -> gateway.call("CreateTable", PLAIN), ErrorType.RESOURCE_IN_USE, "kvctl bucket drop ns.things");
        assertFails(
                () -> gateway.call("CreateTable", SORTED), ErrorType.RESOURCE_IN_USE, "kvctl bucket drop ns.things");
        assertThat(cluster.items()).hasSize(1);
    }

    @Test
    void replacesAnEmptyBucketAndAnIndexThatLateCallsHaveLeft() {
        gateway.call("CreateTable", PLAIN);
        TableDefinition former = cluster.table();
        gateway.call("UpdateTable", addIndex("x"));
        Index formerIndex = NativeIndexes.of(cluster.table().index("by-x"));
        gateway.call("DeleteTable", NAMED);
        cluster.administration.createBucket(NativeBuckets.ofTable("ns", former)).join();

        gateway.call("CreateTable", SORTED);
        cluster.administration.createIndex(BUCKET, formerIndex).join();
        gateway.call("UpdateTable", addIndex("y"));

        assertThat(cluster.table().hasUnfinishedChange()).isFalse();
        assertThat(cluster.administration.index(BUCKET, "by-x").getPartition(0).getPath())
                .isEqualTo("/y/S");
    }

    private static void assertFails(ThrowingCallable call, ErrorType type, String text) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        DynamoException.class, error -> assertThat(error.type()).isEqualTo(type))
                .hasMessageContaining(text);
    }

    private static void assertRefused(ThrowingCallable call, Refusal.Kind kind, String text) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(kind))
                .hasMessageContaining(text);
    }
}
