package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.tables.VirtualCluster.DEADLINE;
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

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.dynamodb.tables.VirtualCluster.Call;
import dev.quorate.dynamodb.tables.VirtualCluster.Gateway;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For each rule of the catalog, the order of events that needs it, and a planted mistake that this order shows. */
class CatalogRulesTest {
    /** A write may wait for one deadline, and then take another. */
    private static final long LATEST_WRITE_MILLIS = 2 * DEADLINE.toMillis();

    private final VirtualCluster cluster = new VirtualCluster();
    private final Gateway one = cluster.gateway();
    private final Gateway other = cluster.gateway();

    @ParameterizedTest
    @WithMistakes
    @ValueSource(
            strings = {
                "KEEPS_A_DEFINITION_LONGER",
                "AGES_FROM_THE_ANSWER",
                "CREATES_WITHOUT_WAITING",
                "FORGETS_A_DELETED_TABLE",
                "WAITS_FOR_ONE_DEADLINE",
                "SCANS_WITHOUT_WAITING",
                "REWRITES_BY_AN_OLD_DEFINITION",
                "DENIES_BY_AN_EARLIER_READ",
                "KEEPS_A_CONTRADICTED_READ",
                "DROPS_WITHOUT_PROOF",
                "DOES_NOT_AWAIT_THE_NODES",
                "TAKES_OVER_KEYS",
                "FREES_AN_INDEX_AT_ONCE",
                "IGNORES_THE_FORMER_INDEXES"
            })
    void aPlantedMistakeIsCaught(String mistake) {
        Runnable test = switch (mistake) {
            case "KEEPS_A_DEFINITION_LONGER", "SCANS_WITHOUT_WAITING", "WAITS_FOR_ONE_DEADLINE" ->
                this::noWriteWithTheFormerTimeToLiveEscapesThePass;
            case "AGES_FROM_THE_ANSWER" -> this::aSlowReadGivesNoOldDefinition;
            case "CREATES_WITHOUT_WAITING" -> this::noKeyOfTheFormerFormReachesANewTable;
            case "FORGETS_A_DELETED_TABLE" -> this::noExpiryOfTheFormerTableReachesANewOne;
            case "REWRITES_BY_AN_OLD_DEFINITION" -> this::aPassThatHasLostItsLeaseSetsNoExpiry;
            case "DENIES_BY_AN_EARLIER_READ" -> this::aNewTableOrIndexIsNeverReportedAsUnknown;
            case "KEEPS_A_CONTRADICTED_READ" -> this::aGatewayUsesItsOwnChangeAtOnce;
            case "DROPS_WITHOUT_PROOF" -> this::aStalledDeletionDoesNotDropTheNextTable;
            case "TAKES_OVER_KEYS" -> this::writesOfTheFormerTableDoNotEnterThroughALateBucket;
            case "FREES_AN_INDEX_AT_ONCE", "IGNORES_THE_FORMER_INDEXES" ->
                this::noGatewayReadsAnIndexByTheDefinitionOfAFormerOne;
            default -> this::aTableIsNotActiveBeforeAllNodesKnowIt;
        };
        assertThatThrownBy(() -> Planted.during(mistake, test))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining(mistake);
    }

    @Test
    void noKeyOfTheFormerFormReachesANewTable() {
        one.call("CreateTable", PLAIN);
        writeSlowlyThrough(other);
        one.call("DeleteTable", NAMED);
        assertThat(one.call("CreateTable", SORTED)
                        .at("/TableDescription/TableStatus")
                        .asString())
                .isEqualTo("ACTIVE");
        cluster.run(Duration.ofSeconds(20));
        assertThat(cluster.items()).isNotEmpty();
    }

    @Test
    void noExpiryOfTheFormerTableReachesANewOne() {
        one.call("CreateTable", PLAIN);
        one.finish("UpdateTimeToLive", timeToLive(true));
        writeSlowlyThrough(other);
        one.call("DeleteTable", NAMED);
        one.call("CreateTable", PLAIN);
        cluster.run(Duration.ofSeconds(20));
        assertThat(cluster.items()).isNotEmpty();
    }

    @Test
    void writesOfTheFormerTableDoNotEnterThroughALateBucket() {
        one.call("CreateTable", PLAIN);
        one.finish("UpdateTimeToLive", timeToLive(true));
        TableDefinition former = cluster.table();
        one.call("DeleteTable", NAMED);
        var unused = one.send("CreateTable", PLAIN);
        cluster.run(Duration.ofSeconds(1));
        cluster.administration.createBucket(NativeBuckets.ofTable("ns", former)).join();
        cluster.put(former, "a");

        cluster.runUntil(cluster::isSettled);
        assertThat(cluster.table()).isNull();
    }

    @Test
    void noWriteWithTheFormerTimeToLiveEscapesThePass() {
        one.call("CreateTable", PLAIN);
        writeSlowlyThrough(other);
        // Its definition is not renewed, so it is used for as long as it may be.
        var unused = other.hold("read");
        one.call("UpdateTimeToLive", timeToLive(true));
        cluster.run(Duration.ofSeconds(20));
        assertThat(cluster.isSettled()).isTrue();
        assertThat(cluster.items()).isNotEmpty();
    }

    /** For ten seconds. Each write lands at the last moment. */
    private void writeSlowlyThrough(Gateway gateway) {
        gateway.definition();
        for (int i = 0; i < 50; i++) {
            String id = "item" + i;
            cluster.after(200L * i, () -> {
                var unused = gateway.catalog
                        .table(TABLE)
                        .thenAccept(table -> cluster.after(LATEST_WRITE_MILLIS, () -> cluster.put(table, id)));
            });
        }
    }

    @Test
    void noGatewayReadsAnIndexByTheDefinitionOfAFormerOne() {
        one.call("CreateTable", PLAIN);
        one.finish("UpdateTable", addIndex("x"));
        other.definition();

        one.finish("UpdateTable", DROP_INDEX);
        one.finish("UpdateTable", addIndex("y"));
        assertThat(cluster.await(other.catalog.source(TABLE, "by-x")).keys().has("y"))
                .isTrue();

        one.call("DeleteTable", NAMED);
        one.call("CreateTable", PLAIN);
        one.finish("UpdateTable", addIndex("z"));
        assertThat(cluster.await(other.catalog.source(TABLE, "by-x")).keys().has("z"))
                .isTrue();
    }

    @Test
    void aSlowReadGivesNoOldDefinition() {
        one.call("CreateTable", PLAIN);
        CompletableFuture<Call> read = other.hold("read");
        CompletableFuture<TableDefinition> table = other.catalog.table(TABLE);
        read.join().land();
        one.call("UpdateTimeToLive", timeToLive(true));
        cluster.after(Catalog.MAX_AGE.toMillis(), read.join()::answer);

        assertThat(cluster.await(table).timeToLive().expiringAttribute()).isEqualTo("ends");
    }

    @Test
    void aPassThatHasLostItsLeaseSetsNoExpiry() {
        one.call("CreateTable", PLAIN);
        cluster.put(cluster.table(), "a");
        CompletableFuture<Call> page = one.hold("scan");
        one.call("UpdateTimeToLive", timeToLive(true));
        cluster.await(page).land();
        other.finish("DescribeTable", NAMED);
        other.finish("UpdateTimeToLive", timeToLive(false));

        page.join().answer();
        cluster.run(Duration.ofDays(2));
        assertThat(cluster.items()).hasSize(1);
    }

    @Test
    void aNewTableOrIndexIsNeverReportedAsUnknown() {
        CompletableFuture<Call> read = other.hold("read");
        CompletableFuture<TableDefinition> early = other.catalog.table(TABLE);
        read.join().land();
        one.call("CreateTable", PLAIN);
        CompletableFuture<TableDefinition> late = other.catalog.table(TABLE);
        read.join().answer();
        cluster.runUntil(late::isDone);
        assertThat(early).isCompletedExceptionally();
        assertThat(late).isCompleted();

        one.finish("UpdateTable", addIndex("x"));
        assertThat(other.definition().indexes()).isEmpty();
        assertThat(cluster.await(other.catalog.source(TABLE, "by-x")).index()).isNotNull();
    }

    @Test
    void aGatewayUsesItsOwnChangeAtOnce() {
        one.call("CreateTable", PLAIN);
        cluster.run(Duration.ofSeconds(1));
        CompletableFuture<Call> read = one.hold("read");
        var unused = one.catalog.table(TABLE);
        read.join().land();
        one.call("UpdateTimeToLive", timeToLive(true));
        CompletableFuture<TableDefinition> table = one.catalog.table(TABLE);
        read.join().answer();

        assertThat(cluster.await(table).timeToLive().expiringAttribute()).isEqualTo("ends");
    }

    @Test
    void aStalledDeletionDoesNotDropTheNextTable() {
        one.call("CreateTable", PLAIN);
        CompletableFuture<Call> write = one.hold("replace");
        var unused = one.send("DeleteTable", NAMED);
        cluster.await(write).deliver();
        Call view = cluster.await(one.hold("view"));
        other.finish("DescribeTable", NAMED);
        other.call("CreateTable", PLAIN);
        cluster.put(cluster.table(), "a");

        view.deliver();
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.items()).hasSize(1);
    }

    @Test
    void aTableIsNotActiveBeforeAllNodesKnowIt() {
        one.call("CreateTable", creation("others"));
        cluster.administration.lag(true);
        assertThat(one.call("CreateTable", PLAIN)
                        .at("/TableDescription/TableStatus")
                        .asString())
                .isEqualTo("CREATING");
        cluster.administration.lag(false);
        cluster.runUntil(cluster::isSettled);

        cluster.administration.lag(true);
        one.call("DeleteTable", NAMED);
        assertThat(cluster.table().status()).isEqualTo(TableDefinition.Status.DELETING);
        cluster.administration.lag(false);
        cluster.runUntil(() -> cluster.table() == null);
    }
}
