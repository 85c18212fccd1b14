package dev.quorate.server.store;

import java.time.Instant;
import java.util.List;

/**
 * The contents of the file that completes a snapshot.
 *
 * @param number orders the snapshots of a cluster without a clock
 * @param members with or without a part
 * @param parts the members whose parts were whole
 * @param unsafe whether these parts may lack acknowledged writes
 */
public record Marker(
        long number, Instant time, String clusterName, int members, List<String> parts, long bytes, boolean unsafe) {}
