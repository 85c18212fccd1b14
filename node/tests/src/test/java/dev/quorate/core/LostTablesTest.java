package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rebuild of tables that storage has dropped (rules.md R9). Each story goes wrong if the table is dropped without a word, which is the planted mistake. */
class LostTablesTest {
    private static final Duration REBUILD = Duration.ofSeconds(1);

    private static void restartWithout(CoreNode node, Table table, boolean told) {
        node.kill();
        if (told) {
            node.storage.lose(table);
        } else {
            node.storage.clear(table);
        }
        node.start();
    }

    private static LifecycleWorld withHintedKeys() {
        LifecycleWorld world = new LifecycleWorld();
        world.without(world.c, () -> world.put("v", Duration.ofHours(1)));
        for (int key = 0; key < 20; key++) {
            ClientCalls.wrote(world.cluster, world.a, ManualCluster.put("other" + key, "v", Bytes.EMPTY));
        }
        return world;
    }

    @ParameterizedTest
    @EnumSource(names = {"MERKLE", "HINTS", "DUE"})
    void aTableHasItsEntriesAgainBeforeTheNodeServes(Table table) {
        assertThat(comesBack(table, true)).isTrue();
        assertThat(comesBack(table, false)).isFalse();
    }

    private static boolean comesBack(Table table, boolean told) {
        LifecycleWorld world = withHintedKeys();
        CoreNode node = world.cluster.nodes().stream()
                .filter(each -> !each.storage.content(table).isEmpty())
                .findFirst()
                .orElseThrow();
        Map<Bytes, Bytes> before = new TreeMap<>(node.storage.content(table));
        var backlogs = world.replica(node.id).records().hints().backlogs();
        node.storage.pagesOf(3);

        restartWithout(node, table, told);
        assertThat(node.hasStarted()).isNotEqualTo(told);
        world.cluster.pass(REBUILD);

        assertThat(node.hasStarted()).isTrue();
        assertThat(node.storage.lostTables()).isEmpty();
        return node.storage.content(table).equals(before)
                && world.replica(node.id).records().hints().backlogs().equals(backlogs);
    }

    @Test
    void aCrashDuringTheRebuildRepeatsIt() {
        LifecycleWorld world = withHintedKeys();
        CoreNode node = world.cluster.node(world.a);
        Map<Bytes, Bytes> before = new TreeMap<>(node.storage.content(Table.MERKLE));
        node.storage.holdSyncs();
        restartWithout(node, Table.MERKLE, true);
        world.cluster.pass(REBUILD);
        assertThat(node.hasStarted()).isFalse();
        assertThat(node.storage.lostTables()).containsExactly(Table.MERKLE);

        node.start();
        node.storage.sync();
        world.cluster.pass(REBUILD);
        assertThat(node.storage.content(Table.MERKLE)).isEqualTo(before);
    }

    @Test
    void aDamagedBlockDoesNotHoldUpTheRebuildAndItsRecordsComeBack() {
        FeedWorld world = new FeedWorld();
        world.put(FeedWorld.KEY, "1");
        KeyHash damaged = KeyHash.fromBytes(
                world.a.storage.content(Table.DATA).keySet().iterator().next());
        world.put("sound", "2");
        Map<Bytes, Bytes> before = new TreeMap<>(world.a.storage.content(Table.MERKLE));
        world.a.storage.damageBlock(new HashRange(damaged, damaged));
        restartWithout(world.a, Table.MERKLE, true);
        world.pass(5);
        assertThat(world.a.hasStarted()).isTrue();
        assertThat(world.a.storage.content(Table.DATA)).hasSize(2);
        assertThat(world.a.storage.content(Table.MERKLE)).isEqualTo(before);
    }

    private static FeedWorld afterAllLogsAreLost(boolean told) {
        FeedWorld world = new FeedWorld();
        world.storeFor(60, world.a, world.b, world.c);
        for (CoreNode node : List.of(world.a, world.b, world.c)) {
            restartWithout(node, Table.CHANGES, told);
            world.pass(2);
        }
        return world;
    }

    @Test
    void aCursorExpiresInsteadOfSkippingTheLostChanges() {
        assertThat(afterAllLogsAreLost(true).refusal()).isEqualTo(Failure.Kind.CURSOR_EXPIRED);
        assertThat(afterAllLogsAreLost(false).catchUp())
                .as("the change is skipped")
                .isEmpty();
    }

    @Test
    void aNewConsumerLearnsOfTheExpiriesWhoseRemindersWereLost() {
        assertThat(valueAfterItsExpiry(true)).isEmpty();
        assertThat(valueAfterItsExpiry(false)).isEqualTo("1");
    }

    private static String valueAfterItsExpiry(boolean told) {
        FeedWorld world = afterAllLogsAreLost(told);
        world.beginWithScan();
        assertThat(world.catchUp()).isEqualTo("1");
        world.skip(70);
        return world.catchUp();
    }
}
