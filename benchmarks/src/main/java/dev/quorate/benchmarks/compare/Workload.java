package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Mix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;

/** One load of a comparison between stores: a mix of reads and writes, and the choice of their keys. The rate 0 stands for the maximum. */
record Workload(String name, Mix mix, KeyDistribution.Chooser keys, double rate) {
    Workload(String name, Mix mix, KeyDistribution.Chooser keys) {
        this(name, mix, keys, 0);
    }

    /** The core workloads of YCSB that only read and overwrite single keys. */
    enum YcsbMix {
        A,
        B,
        C;

        Mix mix() {
            return switch (this) {
                case A -> Mix.half();
                case B -> new Mix(95, 5, 0);
                case C -> Mix.onlyGets();
            };
        }
    }

    /** Each value size has keys of its own, so that one cluster serves all workloads, and a read finds a value of its workload's size. */
    record DataSet(long keysOfEachSize, List<Integer> valueSizes) {
        long keys() {
            return keysOfEachSize * valueSizes.size();
        }

        /** The value for a key. */
        UnaryOperator<byte[]> values() {
            List<byte[]> values = valueSizes.stream().map(LoadOptions::value).toList();
            return key -> values.get((int) (BenchKey.numberOf(key) / keysOfEachSize));
        }

        /** Every combination, with every value size. */
        List<Workload> workloads(Collection<YcsbMix> mixes, Collection<KeyDistribution> distributions) {
            List<Workload> all = new ArrayList<>();
            for (YcsbMix ycsb : mixes) {
                for (KeyDistribution distribution : distributions) {
                    KeyDistribution.Chooser keys = distribution.over(keysOfEachSize);
                    for (int size : valueSizes) {
                        long first = valueSizes.indexOf(size) * keysOfEachSize;
                        String name = format(
                                "%s (%d %% reads), %s, %s",
                                ycsb,
                                ycsb.mix().getPercent(),
                                distribution,
                                size % 1000 == 0 ? size / 1000 + " KB" : size + " B");
                        all.add(new Workload(name, ycsb.mix(), random -> first + keys.choose(random)));
                    }
                }
            }
            return all;
        }
    }
}
