package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.SdkStore;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/** Commands on several keys at a real node of this release and of the previous one. No command is repeated, so the cluster has one node. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RedisTransactionLimitsIT {
    private static final ClusterPlan PLAN = ClusterPlan.of(1, Trial.SEED)
            .withSettings("replication: {maxRecord: 1MiB, maxSiblings: 2}\n")
            .withStorage(
                    Path.of("data"),
                    "{dir: %s, memoryTable: 8MiB, logSegment: 16MiB, logQueue: 4MiB, reserve: 16MiB, reservePercent: 0}");

    @TempDir
    private Path folder;

    @Test
    void thisReleaseTakes1024Keys() throws Exception {
        try (Cluster cluster = Cluster.start(folder, PLAN.inThisJvm())) {
            check(cluster, 1024, true);
        }
    }

    @Test
    void thePreviousReleaseTakes128Keys() throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        try (Cluster cluster = Cluster.prepare(folder, PLAN)) {
            cluster.node(1).install(previous);
            cluster.start();
            check(cluster, 128, false);
        }
    }

    private static void check(Cluster cluster, int maxKeys, boolean tellsAbsences) throws IOException {
        cluster.createBucket("web", "--type", "linearizable", "--ttl", "1h");
        try (QuorateClient client = cluster.client();
                InProcessGateway strictGateway = new InProcessGateway(client, "web", false);
                InProcessGateway dividingGateway = new InProcessGateway(client, "web", true);
                Jedis strict = strictGateway.connect();
                Jedis dividing = dividingGateway.connect()) {
            commitsStateTheirExpiries(strict);
            if (tellsAbsences) {
                aWatchSeesTheOtherGateway(strict, dividing, "forever", "absent");
                aDelayedCreationDoesNotUndoADelete(new SdkStore(client, "web", "probe"), strict);
            } else {
                assertThatThrownBy(() -> strict.watch("absent")).hasMessageContaining("needs a cluster of level 12");
                strict.unwatch();
                aWatchSeesTheOtherGateway(strict, dividing, "forever");
            }

            assertThat(strict.mset(pairs(maxKeys, "1"))).isEqualTo("OK");
            assertThat(strict.mget(keys(maxKeys))).containsOnly("1");
            assertThatThrownBy(() -> strict.mset(pairs(maxKeys + 1, "2"))).hasMessageStartingWith("CROSSSLOT");
            onlyTheSwitchAllows(maxKeys + 1, "2", strict, dividing);

            String large = "v".repeat(1_000_000);
            assertThat(strict.mset(pairs(4, large))).isEqualTo("OK");
            assertThat(strict.exists(keys(4))).isEqualTo(4);
            onlyTheSwitchAllows(5, large, strict, dividing);
        }
    }

    /** Alone and in a transaction. */
    private static void aDelayedCreationDoesNotUndoADelete(Store store, Jedis redis) {
        Key key = Key.of("web", "session");
        Value value = new Value(new byte[] {'1'}, Value.NEVER);
        Store.Read absent = store.read(key, ProxiedGateway.LONG_DEADLINE).join();
        redis.set("session", "2");
        redis.del("session");

        assertThat(absent.replace(value, ProxiedGateway.LONG_DEADLINE).join()).isEqualTo(Store.Decided.CONFLICT);
        assertThat(store.commit(List.of(new Store.Action(key, absent, true, value)), ProxiedGateway.LONG_DEADLINE)
                        .join())
                .isEqualTo(Store.Decided.CONFLICT);
        assertThat(redis.exists("session")).isFalse();
    }

    /** The bucket's default TTL does not apply. */
    private static void commitsStateTheirExpiries(Jedis redis) {
        redis.mset("forever", "1", "also", "2");
        redis.set("brief", "3", SetParams.setParams().ex(100_000));
        redis.rename("brief", "renamed");

        assertThat(redis.ttl("forever")).isEqualTo(-1);
        assertThat(redis.ttl("renamed")).isBetween(90_000L, 100_000L);
        assertThat(redis.eval(
                        "return redis.call('incrby', KEYS[1], redis.call('get', KEYS[2]))", 2, "forever", "renamed"))
                .isEqualTo(4L);
        assertThat(redis.msetnx("brief", "5", "also", "5")).isZero();
        assertThat(redis.mget("forever", "also", "brief")).containsExactly("4", "2", null);
    }

    /** An atomic read may lock the watched key, which is no change. */
    private static void aWatchSeesTheOtherGateway(Jedis redis, Jedis rival, String... watched) {
        redis.watch(watched);
        rival.mget("forever", "absent");
        assertThat(increment(redis)).containsExactly(3L);

        redis.watch(watched);
        rival.set("forever", "4");
        assertThat(increment(redis)).isNull();
    }

    private static List<Object> increment(Jedis redis) {
        try (Transaction transaction = redis.multi()) {
            transaction.incr("also");
            return transaction.exec();
        }
    }

    private static void onlyTheSwitchAllows(int count, String value, Jedis strict, Jedis dividing) {
        assertThat(dividing.mset(pairs(count, value))).isEqualTo("OK");
        assertThatThrownBy(() -> strict.mget(keys(count))).hasMessageStartingWith("CROSSSLOT");
        assertThatThrownBy(() -> strict.del(keys(count))).hasMessageStartingWith("CROSSSLOT");
        assertThat(dividing.mget(keys(count)).stream().filter(value::equals).count())
                .isEqualTo(count);
        assertThat(dividing.del(keys(count))).isEqualTo(count);
    }

    private static String[] keys(int count) {
        return IntStream.range(0, count).mapToObj(n -> "k" + n).toArray(String[]::new);
    }

    private static String[] pairs(int count, String value) {
        return Stream.of(keys(count)).flatMap(key -> Stream.of(key, value)).toArray(String[]::new);
    }
}
