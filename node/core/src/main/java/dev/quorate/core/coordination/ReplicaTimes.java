package dev.quorate.core.coordination;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** When each replica answered one operation, so that the log can name the cause of a slow one. Confined to the event loop. */
final class ReplicaTimes {
    private record Outcome(
            NodeId replica,
            boolean answered,
            long atNanos,
            @Nullable Outcome before) {}

    private final LocalReplica local;
    private final long begunNanos;
    private @Nullable Outcome last;

    ReplicaTimes(LocalReplica local, long begunNanos) {
        this.local = local;
        this.begunNanos = begunNanos;
    }

    void answered(NodeId replica) {
        last = new Outcome(replica, true, local.node().clock().nanos(), last);
    }

    void failed(NodeId replica) {
        last = new Outcome(replica, false, local.node().clock().nanos(), last);
    }

    /** For example {@code n1 2 ms, n2 612 ms, n3 no answer}; empty unless the operation is slow. */
    String ifSlow(List<NodeId> awaited) {
        if (local.node().clock().nanos() - begunNanos < local.slowNanos()) {
            return "";
        }
        List<Outcome> inOrder = new ArrayList<>();
        for (Outcome each = last; each != null; each = each.before) {
            inOrder.add(0, each);
        }
        List<NodeId> silent = new ArrayList<>(awaited);
        StringJoiner text = new StringJoiner(", ");
        for (Outcome each : inOrder) {
            silent.remove(each.replica);
            long millis = (each.atNanos - begunNanos) / 1_000_000;
            text.add(each.replica + (each.answered ? " " : " failed after ") + millis + " ms");
        }
        silent.forEach(replica -> text.add(replica + " no answer"));
        return text.toString();
    }
}
