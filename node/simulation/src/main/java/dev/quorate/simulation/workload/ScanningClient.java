package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Consistency;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Scans a cluster again and again, in small pages from any node. I22: no key is given twice, and none is missed that was there all the time. */
final class ScanningClient implements Workload.Clients {
    static final String SCANNED = "scanned";

    private static final int KEYS = 12;

    private final SimRandom random;
    private final ApiCalls calls;
    private final SimCluster cluster;
    private final Grouping grouping;
    private final Findings findings;
    private final Set<String> lasting = new TreeSet<>();
    private Set<String> expected = new TreeSet<>();
    private final Set<String> given = new TreeSet<>();
    private boolean allBuckets;
    private String prefix = "";
    private Bytes token = Bytes.EMPTY;
    private int pages;
    private int slotsAtStart;

    ScanningClient(ApiCalls calls, SimCluster cluster, Grouping grouping, Findings findings) {
        this.random = calls.world().random("scans", 0);
        this.calls = calls;
        this.cluster = cluster;
        this.grouping = grouping;
        this.findings = findings;
    }

    /** Writes keys that stay. */
    void fill() {
        for (int number = 0; number < KEYS; number++) {
            String key = grouping.key("lasting" + number);
            calls.write(cluster, ApiCalls.request(SCANNED, key, key, Bytes.EMPTY, false, null), answer -> {
                if (answer.report().strict()) {
                    lasting.add(key);
                }
            });
        }
    }

    /** Asks for the next page; of two answers for one page the first counts. */
    void step() {
        if (token.isEmpty()) {
            pages++;
            expected = new TreeSet<>(lasting);
            given.clear();
            allBuckets = random.chance(0.5);
            // Such a prefix narrows a scan of one bucket to the hashes of a group.
            prefix = grouping.isOn() && random.chance(0.5) ? grouping.prefixOf("lasting" + random.nextInt(KEYS)) : "";
            expected.removeIf(key -> !key.startsWith(prefix));
            slotsAtStart = slots();
        }
        int page = pages;
        ClientScan scan = new ClientScan(
                allBuckets ? null : SCANNED,
                Bytes.utf8(prefix),
                ClientScan.Detail.ALL_VALUES,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                1 + random.nextInt(8),
                token,
                Consistency.DEFAULT,
                OptionalInt.empty());
        calls.call(cluster, router -> router.scan(scan, ApiCalls.TIMEOUT), answer -> {
            if (page == pages) {
                pages++;
                take(answer);
            }
        });
    }

    private int slots() {
        return cluster.serving().stream()
                .mapToInt(process -> process.ring().table().slots())
                .max()
                .orElse(0);
    }

    private void take(ClientScan.ScanAnswer answer) {
        for (ClientScan.ScannedKey key : answer.keys()) {
            expected.remove(key.key().utf8());
            if (!given.add(key.bucket() + "/" + key.key().utf8())
                    && !key.bucket().equals(BucketWorkload.TEMPORARY)) {
                findings.violated("I22", key.key().utf8(), "is given twice");
            }
        }
        token = answer.nextPageToken();
        if (token.isEmpty()) {
            expected.forEach(key -> findings.violated("I22", key, "is missing in a scan"));
            calls.met(slotsAtStart > 0 && slots() > slotsAtStart ? "scans_resumed_after_a_split" : "scans");
        }
    }
}
