package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class RedisChecksTest {
    private static final String PRIMARY =
            "# Server\r\nrun_id:aaa\r\n\r\nevicted_keys:7\r\nrole:master\r\ncluster_enabled:0\r\ndb1:keys=2,expires=0\r\n";
    private static final String REPLICA = PRIMARY.replace(
            "role:master", "role:slave\r\nmaster_host:cache\r\nmaster_port:6379\r\nmaster_link_status:up");
    private static final String STALE = REPLICA.replace(":up", ":down\r\nmaster_link_down_since_seconds:90");

    private final Reading reading = new Reading();
    private final RedisChecks checks = new RedisChecks(new Row.Origin("redis", 0), true, false, reading);

    @Test
    void theSamePrimaryOnANewConnectionNeedsNoWord() {
        checks.check(PRIMARY, false);
        checks.check(PRIMARY, true);
        assertThat(reading.warnings).isEmpty();
    }

    @Test
    void aScanDoesNotContinueInAnotherProcess() {
        checks.check(PRIMARY, false);
        assertThatThrownBy(() -> checks.check(PRIMARY.replace("aaa", "bbb"), true))
                .hasMessageContainingAll("restarted", "incomplete");
    }

    @Test
    void aReplicaWithoutItsPrimaryIsRefusedUnlessThatIsAllowed() {
        assertThatThrownBy(() -> checks.check(STALE, false))
                .hasMessageContainingAll("'cache:6379'", "90s", "nothing was written");
        new RedisChecks(new Row.Origin("redis", 0), true, true, reading).check(STALE, false);
        reading.warns("not in sync");
    }

    @Test
    void aReplicaThatLosesItsPrimaryEndsTheImport() {
        checks.check(REPLICA, false);
        reading.warns("latest writes");
        assertThatThrownBy(() -> checks.check(STALE, false)).hasMessageContaining("the import is incomplete");
    }

    @Test
    void evictionsDuringTheImportGetAWarning() {
        checks.check(PRIMARY, false);
        checks.check(PRIMARY.replace("evicted_keys:7", "evicted_keys:8"), false);
        reading.warns("evicted");
    }

    @Test
    void aScanThatMayHaveMetARestartIsIncomplete() {
        checks.check("", false);
        assertThatThrownBy(() -> checks.check("", true)).hasMessageContaining("the import is incomplete");
    }

    @Test
    void keysElsewhereNeedAChoice() {
        String ofCluster = PRIMARY.replace("cluster_enabled:0", "cluster_enabled:1");
        assertThatThrownBy(() -> checks.check(ofCluster, false)).hasMessageContaining("Redis Cluster");
        reading.accepted.add(Hazard.PARTIAL_SOURCE);
        checks.check(ofCluster, false);

        RedisChecks withoutNumber = new RedisChecks(new Row.Origin("redis", 0), false, false, reading);
        assertThatThrownBy(() -> withoutNumber.check(PRIMARY, false)).hasMessageContaining("database 1 has keys");
    }
}
