package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Contest;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Clients that write one key at the same time, with the same condition. I21: at most one of them is told that it is alone. */
final class RacingClients implements Workload.Clients {
    static final String ONCE = "once";

    private final SimRandom random;
    private final ApiCalls calls;
    private final Grouping grouping;
    private final Findings findings;
    private final List<String> keys = new ArrayList<>();
    private int writes;

    RacingClients(ApiCalls calls, Grouping grouping, Findings findings) {
        this.random = calls.world().random("races", 0);
        this.calls = calls;
        this.grouping = grouping;
        this.findings = findings;
    }

    /** For a new key with {@code if_absent}, or for the next value of a known one with {@code if_current}. */
    void race(SimCluster cluster) {
        if (keys.isEmpty() || random.chance(0.6)) {
            keys.add(grouping.key("race" + keys.size()));
            race(cluster, keys.get(keys.size() - 1), Bytes.EMPTY);
        } else {
            String key = random.pick(keys);
            calls.get(cluster, ONCE, key, null, seen -> race(cluster, key, seen.contextToken()));
        }
    }

    private void race(SimCluster cluster, String key, Bytes context) {
        List<String> alone = new ArrayList<>();
        long spreadNanos = random.betweenByMagnitude(100_000, 1_000_000_000);
        for (long left = random.between(2, 6); left > 0; left--) {
            String value = "r" + ++writes;
            ClientWrite write = ApiCalls.request(ONCE, key, value, context, true, null);
            calls.later(
                    random.between(0, spreadNanos),
                    () -> calls.write(cluster, write, answer -> {
                        calls.met("conditional_writes_"
                                + answer.report().contest().name().toLowerCase(Locale.ROOT));
                        if (answer.report().contest() == Contest.ALONE
                                && alone.add(value)
                                && alone.size() > 1
                                && cluster.keepsAcknowledgedWrites()) {
                            findings.violated("I21", key, alone + " were each told that they are alone");
                        }
                    }));
        }
    }
}
