package dev.quorate.core.hints;

import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells whether the hints that waited at some moment have reached their owners, while newer ones keep coming. The age of a backlog cannot tell that, since
 * it advances only when the backlog is empty. Confined to the event loop.
 */
final class DeliveryMarks {
    // By owner, the earliest mark before which a hint may still wait.
    private final SortedMap<NodeId, Long> unmet = new TreeMap<>();
    // By owner, the latest mark when the present pass began.
    private final SortedMap<NodeId, Long> passes = new TreeMap<>();
    private long latest;

    /** @param waiting the owners for which there are hints now */
    long mark(Set<NodeId> waiting) {
        latest++;
        waiting.forEach(owner -> unmet.putIfAbsent(owner, latest));
        return latest;
    }

    void passBegins(NodeId owner) {
        passes.put(owner, latest);
    }

    /** The pass has left no hint that waited when it began. */
    void delivered(NodeId owner) {
        long met = passes.getOrDefault(owner, 0L);
        unmet.computeIfPresent(owner, (same, earliest) -> met == latest ? null : Math.max(earliest, met + 1));
    }

    /** Hints for that owner have become hints for others, which their present passes may have gone by. */
    void rerouted(NodeId owner, Set<NodeId> waiting) {
        Long earliest = unmet.get(owner);
        if (earliest != null) {
            waiting.forEach(other -> unmet.merge(other, earliest, Math::min));
            passes.keySet().removeIf(other -> !other.equals(owner));
        }
    }

    /** No hint waits for that owner, and no pass is under way. */
    void drained(NodeId owner) {
        unmet.remove(owner);
        passes.remove(owner);
    }

    /** Those whose passes or marks are remembered. */
    List<NodeId> owners() {
        SortedMap<NodeId, Long> all = new TreeMap<>(unmet);
        all.putAll(passes);
        return List.copyOf(all.keySet());
    }

    /** Those for which a hint from before that mark may still wait. */
    List<NodeId> behind(long mark) {
        return unmet.entrySet().stream()
                .filter(each -> each.getValue() <= mark)
                .map(Map.Entry::getKey)
                .toList();
    }
}
