package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.format;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Loads running stores in turn until all are {@link WarmUp warm} in the same step, so that none has had more time. */
public record WarmUpTurns(List<Store> stores, Consumer<String> progress) {
    /** The load on one store in a step. The compilers work in bursts, so a shorter step could fall between two of them. */
    private static final Duration MAX_STEP = Duration.ofSeconds(5);

    /** Runs one load for that time. */
    public interface Turn {
        Measurement take(Duration length) throws InterruptedException;
    }

    /** @param compiles false for one that gets only the first step, such as etcd */
    public record Store(String name, ServerProcesses servers, boolean compiles, List<Turn> loads) {}

    /**
     * @param limit of the load on each store
     * @return a sentence for the report
     */
    public String run(Duration limit) throws InterruptedException {
        Map<String, WarmUp.Step> last = new HashMap<>();
        Duration length = limit.compareTo(MAX_STEP) < 0 ? limit : MAX_STEP;
        Duration spent = Duration.ZERO;
        while (spent.compareTo(limit) < 0) {
            boolean warm = true;
            for (Store store : stores) {
                if (store.compiles) {
                    WarmUp.Step step = step(store, length);
                    WarmUp.Step earlier = last.put(store.name, step);
                    warm &= earlier != null && WarmUp.isOver(earlier, step);
                    progress.accept(format(
                            "warming up %s: the compilers use %.0f %% of its processor time",
                            store.name, 100 * step.compilerShare()));
                } else if (spent.isZero()) {
                    step(store, length);
                }
            }
            spent = spent.plus(length);
            if (warm) {
                return format("the nodes were warm after %d s of load.", spent.toSeconds());
            }
        }
        return format(
                "the nodes were not warm after %d s of load, so the rates may be too low. Raise --warm-up.",
                spent.toSeconds());
    }

    private static WarmUp.Step step(Store store, Duration length) throws InterruptedException {
        ServerProcesses nodes = store.servers;
        long nodesBefore = nodes.cpuMicros();
        long compilersBefore = nodes.compilerCpuMicros();
        List<Double> throughputs = new ArrayList<>();
        for (Turn load : store.loads) {
            throughputs.add(load.take(length.dividedBy(store.loads.size())).throughput());
        }
        double compilers = Math.max(0, nodes.compilerCpuMicros() - compilersBefore);
        return new WarmUp.Step(throughputs, compilers / Math.max(1, nodes.cpuMicros() - nodesBefore));
    }
}
