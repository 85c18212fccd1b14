package dev.quorate.cli.kubernetes;

import dev.quorate.cli.kubernetes.Resources.Claim;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one process has seen and done. One that starts without it applies the settings again, and waits longer for a machine.
 *
 * @param cluster the id of the first one that has answered; empty before
 * @param configured whether that cluster has been given the settings
 * @param lostSince by the uid of a claim, since when its machine has been missing at every look
 */
record Recollection(String cluster, boolean configured, Map<String, Instant> lostSince) {
    static final Recollection NONE = new Recollection("", false, Map.of());

    Recollection after(Resources resources, Answers answers, Instant now) {
        Map<String, Instant> since = new TreeMap<>();
        for (Claim claim : resources.claims()) {
            if (!claim.lostMachine().isEmpty()) {
                since.put(claim.ref().uid(), lostSince.getOrDefault(claim.ref().uid(), now));
            }
        }
        return new Recollection(cluster.isEmpty() ? answers.view().getClusterId() : cluster, configured, since);
    }

    Recollection withSettings() {
        return new Recollection(cluster, true, lostSince);
    }
}
