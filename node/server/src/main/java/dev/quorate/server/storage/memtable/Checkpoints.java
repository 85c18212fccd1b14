package dev.quorate.server.storage.memtable;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.server.log.CommitLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ObjLongConsumer;

/**
 * Cuts the commit log at one log sequence number (LSN) for all event loops: each freezes exactly its batches up to there, and their memory tables are
 * flushed together. So LMDB has one checkpoint, and a node can replay its log with any number of loops (rules.md C5). No loop waits for another. Any
 * thread may call.
 */
public final class Checkpoints {
    /** The storage of one loop. */
    public interface Participant {
        EventLoop loop();

        /** Runs on its loop, perhaps more than once. It reports {@link #frozen}, and later {@link #synced}. */
        void freezeFor(Checkpoint checkpoint);
    }

    /** One checkpoint, from the cut until LMDB has it. */
    public static final class Checkpoint {
        private final long lsn;
        private final int loops;
        private final List<MemoryTable> tables = new ArrayList<>();
        private final CompletableFuture<Void> stored = new CompletableFuture<>();
        private int synced;
        private volatile boolean frozenByAll;

        private Checkpoint(long lsn, int loops) {
            this.lsn = lsn;
            this.loops = loops;
            this.frozenByAll = loops == 0;
        }

        public long lsn() {
            return lsn;
        }

        /** Until then no other one can begin. */
        public boolean isFrozenByAll() {
            return frozenByAll;
        }
    }

    private final CommitLog log;
    private final ObjLongConsumer<List<MemoryTable>> flush;
    private volatile Checkpoint latest;

    // Guarded by this.
    private final List<Participant> participants = new ArrayList<>();
    private final Deque<Checkpoint> unsynced = new ArrayDeque<>();
    private final Deque<Checkpoint> flushing = new ArrayDeque<>();

    /** @param flush receives the tables of each checkpoint, oldest first, when the log has synced them */
    public Checkpoints(CommitLog log, long storedLsn, ObjLongConsumer<List<MemoryTable>> flush) {
        this.log = log;
        this.flush = flush;
        this.latest = new Checkpoint(storedLsn, 0);
        latest.stored.complete(null);
    }

    /** It takes part from the next checkpoint on. */
    public synchronized void add(Participant participant) {
        participants.add(participant);
    }

    /** A loop that has appended a batch beyond it must freeze before it applies that batch. */
    public Checkpoint latest() {
        return latest;
    }

    /** Call on the loop of {@code caller}. Begins none while a loop has not frozen for the one before, or if nothing is new. */
    public void begin(Participant caller) {
        synchronized (this) {
            Checkpoint before = latest;
            if (before.frozenByAll && log.appendedLsn() > before.lsn) {
                log.cut(lsn -> latest = new Checkpoint(lsn, participants.size()));
                Checkpoint begun = latest;
                unsynced.add(begun);
                participants.stream()
                        .filter(other -> other != caller)
                        .forEach(other -> other.loop().execute(() -> other.freezeFor(begun)));
            }
        }
        caller.freezeFor(latest);
    }

    public synchronized void frozen(Checkpoint checkpoint, MemoryTable table) {
        checkpoint.tables.add(table);
        checkpoint.frozenByAll = checkpoint.tables.size() == checkpoint.loops;
    }

    public synchronized void synced(Checkpoint checkpoint) {
        checkpoint.synced++;
        while (!unsynced.isEmpty() && unsynced.getFirst().synced == unsynced.getFirst().loops) {
            Checkpoint ready = unsynced.removeFirst();
            flushing.add(ready);
            flush.accept(List.copyOf(ready.tables), ready.lsn);
        }
    }

    /** LMDB has the oldest of those that were flushed. */
    public void stored() {
        Checkpoint oldest;
        synchronized (this) {
            oldest = flushing.removeFirst();
        }
        oldest.stored.complete(null);
    }

    /** Completes on any thread when LMDB has all batches. Call on the loop of {@code caller}, when no loop appends any more. */
    public CompletionStage<Void> storeAll(Participant caller) {
        begin(caller);
        Checkpoint last = latest;
        return last.lsn == log.appendedLsn()
                ? last.stored
                : last.stored.thenComposeAsync(stored -> storeAll(caller), caller.loop());
    }
}
