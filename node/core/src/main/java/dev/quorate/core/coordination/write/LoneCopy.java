package dev.quorate.core.coordination.write;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a write with W=1 that lets a node rescue it, if the cluster gives up its disk (rules.md Y11). Only the coordinator has the note, so the
 * write is safe once the coordinator has it, or two other nodes. Confined to the event loop.
 */
final class LoneCopy {
    private final LocalReplica local;
    private @Nullable NodeId firstHolder;
    private boolean safe;

    private LoneCopy(LocalReplica local) {
        this.local = local;
        // Where no disk is given up without an operator, the fastest node decides.
        this.safe = !local.node().ring().state().scaling().replaces();
    }

    /** Null unless one of several owners may acknowledge the write. */
    static @Nullable LoneCopy of(LocalReplica local, int required, int owners) {
        return required == 1 && owners > 1 ? new LoneCopy(local) : null;
    }

    /**
     * Notes a write whose first attempt asked for more copies. An add to a set has a dot for each item, of which only the last is known.
     *
     * @return false if storage takes no note now
     */
    boolean noteStored(StoredRecord held, Dot last) {
        if (local.node().storage().refusal(Storage.WriteKind.REPLICA_MERGE) != null) {
            return false;
        }
        List<Sibling> siblings = held.object().siblings();
        // The items of one add have one time. If the last of them has been removed, any earlier item may be part of it.
        long time = siblings.stream()
                .filter(sibling -> sibling.dot().equals(last))
                .mapToLong(Sibling::hybridTime)
                .findFirst()
                .orElse(0);
        Dot first = siblings.stream()
                .filter(sibling -> sibling.hybridTime() >= time)
                .map(Sibling::dot)
                .filter(dot -> dot.actor().equals(last.actor()) && dot.compareTo(last) < 0)
                .findFirst()
                .orElse(last);
        WriteBatch batch = new WriteBatch();
        local.loneWrites().note(first, held, batch);
        if (!batch.changes().isEmpty()) {
            local.node().commitWithoutWaiting(batch);
        }
        return true;
    }

    void storedOn(NodeId replica) {
        firstHolder = firstHolder == null ? replica : firstHolder;
        safe |= replica.equals(local.node().self()) || !replica.equals(firstHolder);
    }

    boolean isSafe() {
        return safe;
    }
}
