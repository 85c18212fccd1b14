package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.faults.Disturbance;
import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two linked clusters of the release without bases are upgraded one after the other, and their counters keep their values (rules.md N10). */
@ExtendWith(NodeLogs.class)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class LinkedCounterUpgradeIT {
    private static final String BUCKET = "quotas";
    private static final Duration POLL = Duration.ofMillis(250);
    private static final long LARGE = 1L << 62;

    @Test
    void countersKeepTheirValuesWhileOneClusterIsUpgradedBeforeTheOther(@TempDir Path folder) throws Exception {
        String previous = FormerRelease.PREVIOUS.classPath();
        try (Sites sites = new Sites(folder, true)) {
            Site east = sites.found("east", 1);
            Site west = sites.foundLike(east, "west", 1);
            for (Site site : List.of(east, west)) {
                site.cluster().node(1).install(previous);
                site.start();
                assertThat(site.cluster().node(1).cluster().getLevel()).isLessThan(Feature.COUNTER_BASES.level());
            }
            sites.link(east, west);
            for (Site site : List.of(east, west)) {
                site.succeeds("bucket", "create", BUCKET, "--type", "counter");
            }
            Map<String, Long> former = writeWithShares(sites, east, west);

            upgrade(east);
            assertThat(numbersIn(east)).isEqualTo(former);
            Map<String, Long> inEast = new TreeMap<>(former);
            assertThat(east.kvctl("incr", "large", "--bucket", BUCKET).said()).contains("makes room again");
            write(east, "put", "large", Long.toString(LARGE));
            write(east, "incr", "large");
            inEast.put("large", LARGE + 1);
            write(east, "put", "set", "70");
            inEast.put("set", 70L);
            write(east, "del", "added");
            inEast.remove("added");

            // The link still carries the writes of the lower level.
            write(west, "incr", "set", "--by", "3");
            inEast.put("set", 73L);
            awaitNumbers(inEast, east);
            assertThat(east.kvctl("link", "status").said()).contains("run kvctl cluster upgrade there");
            former.merge("set", 3L, Long::sum);
            assertThat(numbersIn(west)).isEqualTo(former);

            upgrade(west);
            awaitNumbers(inEast, east, west);
            putOnBothSides(sites, east, west);
            inEast.put("both", 100L);
            awaitNumbers(inEast, east, west);
        }
    }

    /** Returns the numbers that both clusters have afterwards. */
    private static Map<String, Long> writeWithShares(Sites sites, Site east, Site west) {
        write(east, "put", "set", "40");
        write(east, "put", "large", Long.toString(LARGE));
        write(east, "put", "deleted", "7");
        write(east, "del", "deleted");
        write(east, "incr", "added", "--by", "5");
        write(west, "incr", "added", "--by", "6");
        write(west, "put", "expiring", "8");
        write(west, "incr", "expiring", "--ttl", "1d", "--ensure-ttl");
        putOnBothSides(sites, east, west);
        Map<String, Long> numbers =
                new TreeMap<>(Map.of("set", 40L, "large", LARGE, "added", 11L, "expiring", 9L, "both", 200L));
        awaitNumbers(numbers, east, west);
        return numbers;
    }

    private static void putOnBothSides(Sites sites, Site east, Site west) {
        sites.disturb(Disturbance.CUT);
        write(east, "put", "both", "100");
        write(west, "put", "both", "100");
        sites.disturb(Disturbance.NONE);
        sites.awaitUp(Patience.LIMIT);
    }

    private static void upgrade(Site site) throws Exception {
        ClusterNode node = site.cluster().node(1);
        site.cluster().restartWith(node, Programs.THIS_RELEASE);
        site.cluster().upgrade();
        assertThat(node.cluster().getLevel()).isEqualTo(Feature.LATEST_LEVEL);
    }

    private static void write(Site site, String... command) {
        site.succeeds(
                Stream.concat(Stream.of(command), Stream.of("--bucket", BUCKET)).toArray(String[]::new));
    }

    private static void awaitNumbers(Map<String, Long> expected, Site... sites) {
        for (Site site : sites) {
            await("the counters of " + site.name())
                    .pollInterval(POLL)
                    .untilAsserted(() -> assertThat(numbersIn(site)).isEqualTo(expected));
        }
    }

    private static Map<String, Long> numbersIn(Site site) {
        Map<String, Long> numbers = new TreeMap<>();
        site.succeeds("scan", "--bucket", BUCKET)
                .lines()
                .map(line -> line.split("\t"))
                .forEach(fields -> numbers.put(fields[0], Long.parseLong(fields[1])));
        return numbers;
    }
}
