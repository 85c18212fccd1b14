package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Recording.Interval;
import dev.quorate.benchmarks.load.Slices;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures what the clients of other keys notice while one large group is repaired or moved. The group is a small part of a change of the ring, so only
 * the seconds count in which the nodes copy it. Their traffic shows those seconds, as long as the group is most of the data.
 */
final class LargeGroupTrial {
    /** A second belongs to the copy if it has this part of the traffic of the busiest one. */
    private static final int BUSY_PART = 10;

    /** The copy has ended after so many other seconds. */
    private static final int CALM_SECONDS = 3;

    private record Second(Interval load, double trafficBytes) {}

    /** @param calm the time before and after the copy */
    private record Copy(String name, int seconds, Interval during, Interval calm) {
        double ratio() {
            return p99Micros(during) / Math.max(1, p99Micros(calm));
        }
    }

    private final RunningCluster cluster;
    private final JoinTrial trial;
    private final Load others;
    private final Duration calm;
    private final long groupBytes;
    private final List<Copy> copies = new ArrayList<>();
    private String traffic = "";
    private double trafficBytes;

    /**
     * @param others runs already
     * @param groupBytes of its keys and values
     */
    LargeGroupTrial(RunningCluster cluster, JoinTrial trial, Load others, Duration calm, long groupBytes) {
        this.cluster = cluster;
        this.trial = trial;
        this.others = others;
        this.calm = calm;
        this.groupBytes = groupBytes;
    }

    /** One node must lack the group. */
    void repair() throws InterruptedException {
        List<Second> before = calmSeconds("peer_anti_entropy_bytes_total");
        cluster.administer("repair", "start");
        List<Second> busy = untilCopied();
        add("repaired", before, busy);
    }

    /** Commits what is staged, which must move the group. The transfers stay paused afterwards. */
    void move() throws InterruptedException {
        List<Second> before = calmSeconds("peer_transfer_bytes_total");
        trial.commit();
        List<Second> busy = untilCopied();
        trial.pause();
        add("moved", before, busy);
    }

    /** From now on, that metric counts the traffic. */
    private List<Second> calmSeconds(String metric) throws InterruptedException {
        traffic = metric;
        trafficBytes = cluster.metrics().sum(traffic);
        others.recording().forget();
        Slices slices = Slices.seconds(others, WhenLate.MERGE);
        List<Second> seconds = new ArrayList<>();
        do {
            seconds.add(nextSecond(slices));
        } while (seconds.size() < calm.toSeconds());
        return seconds;
    }

    /** Returns the seconds that belong to the copy. */
    private List<Second> untilCopied() throws InterruptedException {
        double enoughBytes = trafficBytes + groupBytes;
        List<Second> seconds = new ArrayList<>();
        Slices slices = Slices.seconds(others, WhenLate.MERGE);
        double busiestBytes = 0;
        for (int calmInARow = 0; trafficBytes < enoughBytes || calmInARow < CALM_SECONDS; ) {
            trial.requirePatience(seconds.size(), "the partition is not copied");
            Second second = nextSecond(slices);
            seconds.add(second);
            busiestBytes = Math.max(busiestBytes, second.trafficBytes);
            calmInARow = second.trafficBytes * BUSY_PART < busiestBytes ? calmInARow + 1 : 0;
        }
        double leastBytes = busiestBytes / BUSY_PART;
        seconds.removeIf(second -> second.trafficBytes < leastBytes);
        return seconds;
    }

    private Second nextSecond(Slices slices) throws InterruptedException {
        slices.awaitEnd();
        double before = trafficBytes;
        trafficBytes = cluster.metrics().sum(traffic);
        return new Second(slices.cut().load(), trafficBytes - before);
    }

    private void add(String name, List<Second> before, List<Second> busy) throws InterruptedException {
        Stream<Second> around = Stream.concat(before.stream(), calmSeconds(traffic).stream());
        copies.add(new Copy(
                name,
                busy.size(),
                Interval.sum(busy.stream().map(Second::load)),
                Interval.sum(around.map(Second::load))));
    }

    private static double p99Micros(Interval interval) {
        return Latencies.of(interval.response()).p99Micros();
    }

    String text() {
        Table table = new Table("THE PARTITION IS", "TIME", "P99 OF OTHER KEYS", "BEFORE AND AFTER", "RATIO", "FAILED");
        for (Copy copy : copies) {
            table.row(
                    copy.name,
                    copy.seconds + " s",
                    Text.millis(p99Micros(copy.during)),
                    Text.millis(p99Micros(copy.calm)),
                    format("%.2f", copy.ratio()),
                    copy.during.failed());
        }
        return table.toString();
    }

    JsonArray json() {
        return Json.array(copies, copy -> {
            JsonObject json = new JsonObject();
            json.addProperty("change", copy.name);
            json.addProperty("seconds", copy.seconds);
            json.addProperty("p99Micros", p99Micros(copy.during));
            json.addProperty("calmP99Micros", p99Micros(copy.calm));
            json.addProperty("failed", copy.during.failed());
            return json;
        });
    }
}
