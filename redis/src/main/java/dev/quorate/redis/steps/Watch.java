package dev.quorate.redis.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Budget;
import dev.quorate.gateway.steps.Caller;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Outcome;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys on which the next transaction of one connection depends, with the versions that {@code WATCH} has read. Confined to the loop, except that a worker
 * may ask {@link #holds} once all its {@code WATCH} commands have ended.
 */
public final class Watch {
    private final Plans plans;
    private final WatchMemory memory;
    private final GuardedReads guarded;
    private final Map<Key, WatchedKey> watched = new LinkedHashMap<>();
    private long nameBytes;

    /** @param budget counts its memory until {@link #end} */
    public Watch(Plans plans, Budget budget) {
        this.plans = plans;
        this.memory = new WatchMemory(budget);
        this.guarded = new GuardedReads(memory);
    }

    /**
     * The job of one {@code WATCH}. A key that is watched already keeps its version.
     *
     * @throws Refusal if the keys exceed a limit; none of them is added then
     */
    public Job add(int database, List<Bytes> names) {
        names.forEach(Plan::requireKey);
        List<Key> keys = names.stream()
                .distinct()
                .map(name -> new Key(plans.bucket(database), name.array()))
                .toList();
        List<Key> added = keys.stream().filter(key -> !watched.containsKey(key)).toList();
        long addedNameBytes = WatchMemory.nameBytesOf(added);
        Refusal excess = Limits.excessOfKeys(watched.size() + added.size(), nameBytes + addedNameBytes);
        if (excess != null) {
            throw excess;
        }
        memory.take(added);
        nameBytes += addedNameBytes;
        added.forEach(
                key -> watched.put(key, new WatchedKey(key, plans.sightings().watch(key))));
        return new Reads(keys.stream().map(watched::get).toList());
    }

    /**
     * The job of a command that comes before the transaction. The connection's own change of a key that it has read is no reason to stop the transaction.
     *
     * @throws Refusal if the plan is too large
     */
    public Job jobMeanwhile(int database, Plan plan) {
        if (watched.values().stream().allMatch(each -> each.version > 0)) {
            return plans.jobOf(database, plan, null);
        }
        List<Key> others = plan.parts().stream()
                .flatMap(part -> part.keys().stream())
                .map(name -> new Key(plans.bucket(database), name.array()))
                .filter(key -> plan.onlyReads()
                        ? !watched.containsKey(key)
                        : guarded.keys().contains(key))
                .distinct()
                .limit(Limits.MAX_TRANSACTION_KEYS + 1L)
                .toList();
        if (plan.onlyReads()) {
            return plans.jobOf(database, plan, null, guarded.add(others));
        }
        guarded.remove(others);
        return plans.jobOf(database, plan, null);
    }

    /** The connection deletes all keys, and so also those that it has read. */
    public void forgetReads() {
        guarded.clear();
    }

    /** Gives its memory back. */
    public void end() {
        watched.keySet().forEach(plans.sightings()::unwatch);
        guarded.clear();
        memory.release(watched.keySet());
        watched.clear();
        nameBytes = 0;
    }

    /**
     * The keys that its transaction has to check. No command may be added afterwards.
     *
     * @throws Refusal if too many were read
     */
    Set<Key> settle() {
        if (watched.values().stream().noneMatch(each -> each.version == 0)) {
            guarded.clear();
        }
        guarded.settle();
        Set<Key> keys = new LinkedHashSet<>(watched.keySet());
        keys.addAll(guarded.keys());
        return keys;
    }

    /** Whether no key has changed or expired since its {@code WATCH}. */
    boolean holds(Drafts<KeyState> drafts) {
        return watched.values().stream().allMatch(each -> each.isUnchanged(drafts)) && guarded.areUnchanged(drafts);
    }

    /** It is the unit that reads its version. That passes the queue, since a key has no version while earlier units of a step have changed it. */
    private static final class WatchedKey implements Unit<KeyState, Reply> {
        private final Key key;
        private final AtomicLong sightings;
        private long version = Drafts.UNWRITTEN;
        private long sightingsBefore;

        WatchedKey(Key key, AtomicLong sightings) {
            this.key = key;
            this.sightings = sightings;
        }

        void beforeRead() {
            if (version == Drafts.UNWRITTEN) {
                sightingsBefore = sightings.get();
            }
        }

        boolean isUnchanged(Drafts<KeyState> drafts) {
            if (version == Drafts.UNWRITTEN) {
                throw new Refusal(
                        Refusal.Kind.UNAVAILABLE,
                        "EXEC after a failed WATCH",
                        "the transaction depends on a WATCH that has failed; nothing was written");
            }
            return drafts.version(key) == version && (version > 0 || sightings.get() == sightingsBefore);
        }

        @Override
        public Set<Key> keys() {
            return Set.of(key);
        }

        @Override
        public boolean passesQueues() {
            return true;
        }

        /** The only read of a step that writes nothing is final, so this may keep its result. */
        @Override
        public Reply apply(Drafts<KeyState> drafts) {
            if (version == Drafts.UNWRITTEN) {
                version = drafts.version(key);
            }
            return Reply.OK;
        }

        @Override
        public long weightBytes(Reply reply) {
            return reply.weightBytes();
        }
    }

    /** It names no keys, so the connection's later commands wait for it, whichever keys they read. */
    private final class Reads implements Job {
        private final List<WatchedKey> keys;

        Reads(List<WatchedKey> keys) {
            this.keys = keys;
        }

        @Override
        public int tasks() {
            return keys.size();
        }

        @Override
        public void start(int task, Caller<Reply> caller) {
            keys.get(task).beforeRead();
            plans.steps().submit(keys.get(task), caller);
        }

        @Override
        public Reply answer(List<Outcome<Reply>> outcomes) {
            outcomes.forEach(Outcome::answerOrThrow);
            return Reply.OK;
        }
    }
}
