package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * When the replicas of one operation answered, latest first, so that the log can name the cause of a slow one. Quick answers are left out:
 * most operations have no such list, and pay one comparison for each answer.
 */
public record ReplicaTimes(
        NodeId replica,
        boolean answered,
        long afterNanos,
        @Nullable ReplicaTimes earlier) {
    /** An answer is quick within this part of the time from which an operation is slow. */
    private static final int QUICK_PART = 50;

    /** Call when the outcome arrives. */
    public static @Nullable ReplicaTimes plus(
            @Nullable ReplicaTimes earlier, LocalReplica local, long begunNanos, NodeId replica, boolean answered) {
        boolean fromPeer = answered && !replica.equals(local.node().self());
        long afterNanos = (fromPeer
                        ? local.node().peers().lastAnswerNanos()
                        : local.node().clock().nanos())
                - begunNanos;
        return answered && afterNanos < local.slowNanos() / QUICK_PART
                ? earlier
                : new ReplicaTimes(replica, answered, afterNanos, earlier);
    }

    public static boolean isSlow(LocalReplica local, long begunNanos) {
        return local.node().clock().nanos() - begunNanos >= local.slowNanos();
    }

    /** For example {@code n1 <10 ms, n2 612 ms, n3 no answer}. */
    public static String text(
            @Nullable ReplicaTimes times, LocalReplica local, List<NodeId> answered, List<NodeId> asked) {
        List<NodeId> quick = new ArrayList<>(answered);
        List<NodeId> silent = new ArrayList<>(asked);
        silent.removeAll(answered);
        List<String> late = new ArrayList<>();
        for (ReplicaTimes each = times; each != null; each = each.earlier) {
            quick.remove(each.replica);
            silent.remove(each.replica);
            late.add(0, each.replica + (each.answered ? " " : " failed after ") + each.afterNanos / 1_000_000 + " ms");
        }
        StringJoiner text = new StringJoiner(", ");
        long quickMillis = Math.max(1, local.slowNanos() / QUICK_PART / 1_000_000);
        quick.forEach(replica -> text.add(replica + " <" + quickMillis + " ms"));
        late.forEach(text::add);
        silent.forEach(replica -> text.add(replica + " no answer"));
        return text.toString();
    }
}
