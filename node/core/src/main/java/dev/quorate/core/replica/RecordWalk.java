package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Lookup;
import java.util.List;

/**
 * Looks at many records, each inside an update, so that what follows from a look cannot race with a write. It takes a few at a time, so the reads of
 * clients do not queue behind it. Confined to the event loop.
 */
public final class RecordWalk {
    private static final int AT_ONCE = 64;
    private static final Lookup BUSY = new Lookup.Damaged("too many updates of the key wait");

    /** Receives a record with the position of its hash. */
    public interface RecordVisitor {
        void visit(int index, Lookup lookup);
    }

    private final LocalReplica local;
    private final List<KeyHash> hashes;
    private final RecordVisitor visitor;
    private final Runnable done;
    private final boolean joint;
    private int begun;
    private int ended;

    private RecordWalk(LocalReplica local, List<KeyHash> hashes, RecordVisitor visitor, Runnable done, boolean joint) {
        this.joint = joint;
        this.local = local;
        this.hashes = hashes;
        this.visitor = visitor;
        this.done = done;
    }

    public static void over(LocalReplica local, List<KeyHash> hashes, RecordVisitor visitor, Runnable done) {
        new RecordWalk(local, hashes, visitor, done, false).next();
    }

    /** The changes of ascending hashes share an entry of the log. The visitor must change a record and its reminders only through the replica's table. */
    public static void jointly(LocalReplica local, List<KeyHash> hashes, RecordVisitor visitor, Runnable done) {
        new RecordWalk(local, hashes, visitor, done, true).next();
    }

    private void next() {
        if (begun == hashes.size()) {
            done.run();
            return;
        }
        int first = begun;
        int end = Math.min(first + AT_ONCE, hashes.size());
        begun = end;
        if (joint) {
            local.records().together(() -> begin(first, end));
        } else {
            begin(first, end);
        }
    }

    private void begin(int first, int end) {
        for (int i = first; i < end; i++) {
            int index = i;
            if (!local.records().update(hashes.get(index), lookup -> visit(index, lookup))) {
                visit(index, BUSY);
            }
        }
    }

    private void visit(int index, Lookup lookup) {
        visitor.visit(index, lookup);
        if (++ended == begun) {
            local.node().loop().execute(this::next);
        }
    }
}
