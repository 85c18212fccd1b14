package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.tables.VirtualCluster.BUCKET;
import static dev.quorate.dynamodb.tables.VirtualCluster.DROP_INDEX;
import static dev.quorate.dynamodb.tables.VirtualCluster.NAMED;
import static dev.quorate.dynamodb.tables.VirtualCluster.PLAIN;
import static dev.quorate.dynamodb.tables.VirtualCluster.SORTED;
import static dev.quorate.dynamodb.tables.VirtualCluster.addIndex;
import static dev.quorate.dynamodb.tables.VirtualCluster.timeToLive;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.tables.VirtualCluster.Call;
import dev.quorate.dynamodb.tables.VirtualCluster.Gateway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A gateway dies at each call that a change takes, and another one finishes the change. */
@Tag("full")
class CatalogCrashTest {
    enum Change {
        CREATE("CreateTable", PLAIN, table -> table != null),
        CREATE_WITH_OTHER_KEYS("CreateTable", SORTED, table -> table != null),
        DELETE("DeleteTable", NAMED, table -> table == null),
        ADD_INDEX("UpdateTable", addIndex("x"), table -> table.index("by-x") != null),
        DELETE_INDEX("UpdateTable", DROP_INDEX, table -> table.index("by-x") == null),
        ENABLE_TTL(
                "UpdateTimeToLive",
                timeToLive(true),
                table -> table.timeToLive().expiringAttribute() != null),
        DISABLE_TTL(
                "UpdateTimeToLive",
                timeToLive(false),
                table -> table.timeToLive().expiringAttribute() == null);

        final String operation;
        final String request;
        final Predicate<TableDefinition> isStored;

        Change(String operation, String request, Predicate<TableDefinition> isStored) {
            this.operation = operation;
            this.request = request;
            this.isStored = isStored;
        }
    }

    /** What becomes of the gateway's last call. */
    enum End {
        LOST,
        LANDS,
        /** The gateway has only stalled, and goes on when its table has been deleted and created again. */
        RESUMES
    }

    @ParameterizedTest
    @EnumSource(Change.class)
    void anotherGatewayFinishesTheChange(Change change) {
        for (End end : End.values()) {
            int calls = 0;
            while (diesAfter(calls, change, end)) {
                calls++;
            }
            assertThat(calls).isGreaterThan(6);
        }
    }

    /** Returns false if the change needs no further call. */
    private static boolean diesAfter(int calls, Change change, End end) {
        VirtualCluster cluster = new VirtualCluster();
        Gateway survivor = cluster.gateway();
        prepare(cluster, survivor, change);
        int items = cluster.items().size();

        Gateway dying = cluster.gateway();
        List<Call> made = new ArrayList<>();
        dying.network = (call, method) -> {
            made.add(call);
            if (made.size() <= calls) {
                call.deliver();
            } else if (made.size() == calls + 1 && end == End.LANDS) {
                call.land();
            }
        };
        var unused = dying.send(change.operation, change.request);
        cluster.run(Duration.ofSeconds(10));
        if (made.size() <= calls) {
            return false;
        }

        // A client repeats a request that has left no trace. Otherwise it only looks at the table.
        boolean stored = change.isStored.test(cluster.table()) || !cluster.isSettled();
        survivor.call(stored ? "ListTables" : change.operation, stored ? "{}" : change.request);
        cluster.run(Duration.ofSeconds(30));

        String where = change + " " + end + " after " + calls + " calls";
        assertThat(cluster.isSettled() && change.isStored.test(cluster.table()))
                .as(where)
                .isTrue();
        assertThat(cluster.items()).as(where).hasSize(change == Change.DELETE ? 0 : items);
        assertThat(cluster.administration.bucket(BUCKET) == null).as(where).isEqualTo(change == Change.DELETE);
        assertThat(cluster.administration.index(BUCKET, "by-x") != null)
                .as(where)
                .isEqualTo(change == Change.ADD_INDEX);
        // Before its change is stored, a request may still apply to the next table.
        if (end == End.RESUMES && stored) {
            resume(cluster, survivor, dying, made.subList(calls, made.size()));
        }
        return true;
    }

    private static void prepare(VirtualCluster cluster, Gateway gateway, Change change) {
        if (change == Change.CREATE) {
            return;
        }
        gateway.call("CreateTable", PLAIN);
        cluster.put(cluster.table(), "a");
        cluster.put(cluster.table(), "b");
        switch (change) {
            case CREATE_WITH_OTHER_KEYS -> gateway.finish("DeleteTable", NAMED);
            case DELETE_INDEX -> gateway.finish("UpdateTable", addIndex("x"));
            case DISABLE_TTL -> gateway.finish("UpdateTimeToLive", timeToLive(true));
            default -> {}
        }
        cluster.run(Duration.ofSeconds(1));
    }

    private static void resume(VirtualCluster cluster, Gateway survivor, Gateway stalled, List<Call> held) {
        if (cluster.table() != null) {
            survivor.finish("DeleteTable", NAMED);
        }
        survivor.finish("CreateTable", PLAIN);
        survivor.finish("UpdateTable", addIndex("y"));
        cluster.put(cluster.table(), "a");
        TableDefinition successor = cluster.table();

        stalled.network = (call, method) -> call.deliver();
        held.forEach(Call::deliver);
        cluster.run(Duration.ofMinutes(1));

        assertThat(cluster.table()).isEqualTo(successor);
        assertThat(cluster.items()).hasSize(1);
        assertThat(stalled.catalog.counts().unfinishedChanges()).isZero();
    }

    @Test
    void theNextHolderOfTheLeaseGoesOnAtTheNotedPosition() {
        VirtualCluster cluster = new VirtualCluster();
        Gateway dying = cluster.gateway();
        dying.call("CreateTable", PLAIN);
        dying.call("UpdateTimeToLive", timeToLive(true));
        for (int i = 0; i < 600; i++) {
            cluster.put(cluster.table().withTimeToLive(TimeToLive.OFF), "item" + i);
        }

        // Pages take so long that the position is noted after each.
        List<String> pages = new ArrayList<>();
        dying.network = (call, method) -> {
            if (!method.equals("scan")) {
                call.deliver();
            } else if (pages.add(method) && pages.size() <= 3) {
                cluster.after(1000, call::deliver);
            }
        };
        cluster.runUntil(() -> pages.size() == 4);
        pages.clear();

        Gateway survivor = cluster.gateway();
        survivor.network = (call, method) -> {
            pages.add(method);
            call.deliver();
        };
        survivor.call("DescribeTimeToLive", NAMED);
        cluster.run(Duration.ofSeconds(5));
        assertThat(pages).as("calls while the lease is held").containsOnly("read");
        cluster.runUntil(cluster::isSettled);

        assertThat(Collections.frequency(pages, "scan")).isEqualTo(2);
        assertThat(dying.catalog.counts().rewrittenItems()
                        + survivor.catalog.counts().rewrittenItems())
                .isEqualTo(600);
    }
}
