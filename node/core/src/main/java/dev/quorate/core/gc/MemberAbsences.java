package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tells a member that is restarting, for which a run can wait, from one that stays away. Confined to the event loop. */
final class MemberAbsences {
    private final NodeContext node;
    private final LifecycleConfig config;
    private final SortedMap<NodeId, Long> sinceNanos = new TreeMap<>();

    MemberAbsences(NodeContext node, LifecycleConfig config) {
        this.node = node;
        this.config = config;
    }

    /** Observes the members from now on. An absence that began before counts from this call. */
    void watch() {
        observe();
        node.timers().after(config.floorTick(), this::watch);
    }

    /** The members with a disk that this node does not reach now. */
    List<NodeId> absent() {
        return node.ring().state().withDisks().stream()
                .filter(member -> !node.reachable(member))
                .toList();
    }

    /** Whether a member has been away for longer than a restart takes. */
    boolean hasLongAbsence() {
        observe();
        long nowNanos = node.clock().nanos();
        return sinceNanos.values().stream()
                .anyMatch(since -> nowNanos - since > config.maxRestart().toNanos());
    }

    private void observe() {
        List<NodeId> absent = absent();
        sinceNanos.keySet().retainAll(absent);
        absent.forEach(member -> sinceNanos.putIfAbsent(member, node.clock().nanos()));
    }
}
