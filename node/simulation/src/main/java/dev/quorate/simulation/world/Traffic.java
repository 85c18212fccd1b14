package dev.quorate.simulation.world;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.WireSizes;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the messages between the nodes of a cluster. An answer counts for the kind of its request. */
public final class Traffic {
    /** What one node sends in a second, on average. */
    public record Rate(String kind, double messages, double bytes) {}

    private static final class Sum {
        private long messages;
        private long bytes;
    }

    private final WireSizes sizes;
    private final SortedMap<String, Sum> byKind = new TreeMap<>();
    private double nodeSeconds;

    Traffic(WireSizes sizes) {
        this.sizes = sizes;
    }

    void count(SimMessage message) {
        PeerReply reply = message.reply();
        Sum sum = byKind.computeIfAbsent(message.request().getClass().getSimpleName(), kind -> new Sum());
        sum.messages++;
        sum.bytes += reply == null ? sizes.of(message.request()) : sizes.of(reply);
    }

    void end(int nodes, long nanos) {
        nodeSeconds = nodes * (nanos / 1e9);
    }

    /** The kind with the most bytes comes first. */
    public List<Rate> rates() {
        return byKind.keySet().stream()
                .map(this::rateOf)
                .sorted(Comparator.comparingDouble(Rate::bytes).reversed())
                .toList();
    }

    /** @param kind the simple name of a class of requests */
    public Rate rateOf(String kind) {
        Sum sum = byKind.getOrDefault(kind, new Sum());
        return new Rate(kind, sum.messages / nodeSeconds, sum.bytes / nodeSeconds);
    }

    public Rate total() {
        List<Rate> rates = rates();
        return new Rate(
                "all",
                rates.stream().mapToDouble(Rate::messages).sum(),
                rates.stream().mapToDouble(Rate::bytes).sum());
    }
}
