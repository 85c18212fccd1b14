package dev.quorate.core.coordination.request;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the forwarded writes that went to another owner than their request id chooses, because that one was slow or refused, and those that
 * an owner left to another one. Only the owner of the first attempt recognises a retry. Any other could store a second sibling, or refuse a condition
 * that the write itself has broken. Confined to the event loop.
 */
final class Detours {
    private static final int MOST_WRITES = 16_384;

    // By request id, oldest first.
    private final Map<Bytes, NodeId> owners = new LinkedHashMap<>();
    private final Metrics.Counter forgotten;

    Detours(Metrics metrics) {
        this.forgotten = metrics.counter(
                "forwarded_detours_forgotten_total", "Forwarded writes whose retry would no longer find its owner");
    }

    void remember(WriteCommand write, NodeId owner) {
        owners.put(write.requestId(), owner);
        if (owners.size() > MOST_WRITES) {
            owners.remove(owners.keySet().iterator().next());
            forgotten.increment();
        }
    }

    /** Call when a first attempt goes to its usual owner, or has written nothing anywhere. */
    void forget(WriteCommand write) {
        owners.remove(write.requestId());
    }

    boolean has(WriteCommand write) {
        return owners.containsKey(write.requestId());
    }

    /** Returns the candidates with the owner of the first attempt in front. */
    List<NodeId> forRetry(WriteCommand write, List<NodeId> candidates) {
        NodeId first = owners.get(write.requestId());
        List<NodeId> ordered = new ArrayList<>(candidates);
        if (first != null && ordered.remove(first)) {
            ordered.add(0, first);
        }
        return ordered;
    }
}
