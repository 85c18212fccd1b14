package dev.quorate.benchmarks.wave;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.benchmarks.report.Text.span;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.cli.terminal.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.function.ToIntFunction;

/**
 * The figures of a wave. Times are as exact as the samples are long.
 *
 * @param first the size before the wave
 * @param samples at least one, without gaps
 * @param minutes the same time in stretches of a minute
 */
public record WaveResult(
        Wave wave, ClusterSize first, List<WaveSample> samples, List<WaveSample> minutes, WriteLedger.Tally writes) {
    public WaveResult {
        samples = List.copyOf(samples);
        minutes = List.copyOf(minutes);
    }

    public long operations() {
        return samples.stream().mapToLong(WaveSample::operations).sum();
    }

    public SortedMap<String, Long> failures() {
        return Failures.sum(samples.stream().map(WaveSample::failures));
    }

    long failed() {
        return Failures.total(failures());
    }

    double seconds() {
        return samples.get(samples.size() - 1).to();
    }

    int most(ToIntFunction<ClusterSize> figure) {
        return Math.max(
                figure.applyAsInt(first),
                samples.stream().map(WaveSample::size).mapToInt(figure).max().orElse(0));
    }

    /** Plans that made nodes join or leave. */
    int changes() {
        int changes = 0;
        ClusterSize before = first;
        for (WaveSample sample : samples) {
            changes += sample.size().normal().equals(before.normal()) ? 0 : 1;
            before = sample.size();
        }
        return changes;
    }

    /** The longest time for which some number of nodes was needed without a break, and fewer were present. */
    double longestWaitSeconds(ToIntFunction<ClusterSize> present) {
        double longest = 0;
        for (int nodes = most(ClusterSize::needed); nodes > 0; nodes--) {
            double since = Double.NaN;
            for (WaveSample sample : samples) {
                longest = Double.isNaN(since) ? longest : Math.max(longest, sample.to() - since);
                // A sample without a decision is no break.
                boolean needed =
                        sample.size().needed() >= nodes || (sample.size().needed() == 0 && !Double.isNaN(since));
                if (!needed || present.applyAsInt(sample.size()) >= nodes) {
                    since = Double.NaN;
                } else if (Double.isNaN(since)) {
                    since = sample.to();
                }
            }
        }
        return longest;
    }

    /** From the end of the wave until the cluster has its first size for good: 0 if it had before, empty if it never had. */
    OptionalDouble shrunkAfterSeconds() {
        int back = samples.size();
        while (back > 0 && samples.get(back - 1).size().members() <= first.members()) {
            back--;
        }
        return back == samples.size()
                ? OptionalDouble.empty()
                : OptionalDouble.of(Math.max(0, samples.get(back).to() - wave.seconds()));
    }

    double overloadedMinutes() {
        return samples.stream()
                        .filter(sample -> sample.size().isOverloaded())
                        .mapToDouble(WaveSample::seconds)
                        .sum()
                / 60;
    }

    long slowMinutes() {
        return minutes.stream().filter(WaveSample::slow).count();
    }

    double nodeMinutes() {
        return samples.stream()
                        .mapToDouble(sample -> sample.size().members() * sample.seconds())
                        .sum()
                / 60;
    }

    /** Of a cluster that had the most nodes all the time. */
    double peakNodeMinutes() {
        return most(ClusterSize::members) * seconds() / 60;
    }

    private boolean knowsCapacity() {
        return samples.stream().anyMatch(sample -> sample.size().capacity() > 0);
    }

    private List<String> lostKeys() {
        return writes.lostKeys().stream()
                .map(key -> new String(LedgerTarget.storedKey(key), StandardCharsets.US_ASCII))
                .toList();
    }

    public String text() {
        return format("operations   %,d in %s\n", operations() + failed(), span(seconds()))
                + format("failed       %,d%s\n", failed(), failed() == 0 ? "" : " " + failures())
                + format(
                        "lost writes  %,d; %,d of %,d acknowledged writes were read back%s\n",
                        writes.lost(),
                        writes.readBack(),
                        writes.acknowledged(),
                        writes.lost() == 0 ? "" : "; see 'kvctl key inspect' for " + String.join(" ", lostKeys()))
                + format(
                        "nodes        %d at first, at most %d, %d at the end\n",
                        first.members(),
                        most(ClusterSize::members),
                        samples.get(samples.size() - 1).size().members())
                + format("changes      %d\n", changes())
                + format("growing      %s\n", growing())
                + format("shrinking    %s\n", shrinking())
                + format(
                        "late         %s; p99 above %d ms in %d of %d minutes\n",
                        knowsCapacity()
                                ? format("busiest node above its capacity for %.1f minutes", overloadedMinutes())
                                : "no capacity is set",
                        WaveSample.SLOW.toMillis(),
                        slowMinutes(),
                        minutes.size())
                + format(
                        "cost         %.0f node-minutes, %.2f of the %.0f of a cluster for the peak\n",
                        nodeMinutes(), nodeMinutes() / peakNodeMinutes(), peakNodeMinutes());
    }

    private String growing() {
        int needed = most(ClusterSize::needed);
        int owning = most(ClusterSize::owning);
        if (needed == 0) {
            return "unknown: the cluster did not say how many nodes it needs";
        }
        double wait = longestWaitSeconds(ClusterSize::owning);
        if (needed > owning) {
            return format(
                    "%d nodes were needed, and only %d owned slots; short for up to %s", needed, owning, span(wait));
        }
        return wait == 0
                ? "no node was missing"
                : format(
                        "needed nodes owned slots after at most %s, and their whole share after %s",
                        span(wait), span(longestWaitSeconds(ClusterSize::filled)));
    }

    private String shrinking() {
        OptionalDouble after = shrunkAfterSeconds();
        if (most(ClusterSize::members) == first.members()) {
            return "the cluster never grew";
        }
        if (after.isEmpty()) {
            return format(
                    "not back at %d nodes %s after the wave; --settle waits longer",
                    first.members(), span(seconds() - wave.seconds()));
        }
        return format(
                "back at %d nodes %s",
                first.members(),
                after.getAsDouble() == 0 ? "before the wave ended" : span(after.getAsDouble()) + " after the wave");
    }

    public JsonObject json() {
        JsonObject json = OwnNodesCommand.document();
        json.addProperty("rate", wave.base());
        json.addProperty("factor", wave.factor());
        json.addProperty("periodSeconds", wave.seconds());
        json.addProperty("operations", operations() + failed());
        json.add("failures", Json.numbers(failures()));
        json.addProperty("acknowledgedWrites", writes.acknowledged());
        json.addProperty("writesReadBack", writes.readBack());
        json.addProperty("lostWrites", writes.lost());
        json.add("lostKeys", Json.strings(lostKeys()));
        json.addProperty("changes", changes());
        if (most(ClusterSize::needed) > 0) {
            json.addProperty("neededToOwningSeconds", Math.round(longestWaitSeconds(ClusterSize::owning)));
            json.addProperty("neededToFilledSeconds", Math.round(longestWaitSeconds(ClusterSize::filled)));
        }
        shrunkAfterSeconds().ifPresent(after -> json.addProperty("shrunkAfterSeconds", Math.round(after)));
        if (knowsCapacity()) {
            json.addProperty("overloadedMinutes", Math.round(overloadedMinutes() * 10) / 10.0);
        }
        json.addProperty("slowMinutes", slowMinutes());
        json.addProperty("nodeMinutes", Math.round(nodeMinutes() * 10) / 10.0);
        json.addProperty("peakNodeMinutes", Math.round(peakNodeMinutes() * 10) / 10.0);
        json.add("minutes", Json.array(minutes, WaveSample::json));
        json.add("samples", Json.array(samples, WaveSample::json));
        return json;
    }
}
