package dev.quorate.core.coordination.linearizable;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the linearizable records in a page of a scan by what a get would answer, since a stored record may be a
 * proposal that was never chosen. A state that all owners confirm is chosen; every other key is read on its own
 * (consensus.md P6). Confined to the event loop.
 */
public final class RegisterScan {
    /** The page ends with the last of them, and the scan asks for the rest. */
    static final int MAX_READS = 64;

    /** Reads one key like a get. */
    public interface KeyReader {
        void read(Key key, Consumer<Result<GetAnswer>> done);
    }

    private final LocalReplica local;
    private final SortedMap<KeyHash, KeyedObject> records;
    // Only used for look-ups: its order is never visible.
    private final Map<Key, List<Ballots>> votes = new HashMap<>();
    private KeyHash coveredTo;
    private int outstanding;
    private @Nullable Failure failure;

    /** @param records the merged pages, which are changed in place */
    public RegisterScan(LocalReplica local, SortedMap<KeyHash, KeyedObject> records, KeyHash coveredTo) {
        this.local = local;
        this.records = records;
        this.coveredTo = coveredTo;
    }

    /** Notes a record in the page of the owner at this position of the row. */
    public void heldAt(int position, KeyedObject record) {
        if (Ballots.areIn(record.object())) {
            Bucket bucket = local.keyspace().bucketOf(record.key());
            List<Ballots> ofKey = votes.computeIfAbsent(record.key(), key -> new ArrayList<>());
            if (bucket != null && position < bucket.n()) {
                ofKey.add(Ballots.of(record.object()));
            }
        }
    }

    /** {@code done} receives the hash up to which the records are complete. */
    public void settle(KeyReader reader, Consumer<Result<KeyHash>> done) {
        SortedMap<KeyHash, Key> unsettled = votes.isEmpty() ? Collections.emptySortedMap() : showChosen();
        outstanding = unsettled.size();
        if (unsettled.isEmpty()) {
            done.accept(Result.of(coveredTo));
        }
        unsettled.forEach((hash, key) -> reader.read(key, result -> {
            if (result instanceof Result.Answered<GetAnswer> read) {
                show(hash, key, read.answer().object());
            } else if (result instanceof Result.Failed<GetAnswer> failed) {
                failure = failed.failure();
            }
            if (--outstanding == 0) {
                done.accept(failure == null ? Result.of(coveredTo) : Result.failed(failure));
            }
        }));
    }

    /** Returns the keys that have to be read. */
    private SortedMap<KeyHash, Key> showChosen() {
        SortedMap<KeyHash, Key> unsettled = new TreeMap<>();
        new TreeMap<>(records).forEach((hash, record) -> {
            Bucket bucket = local.keyspace().bucketOf(record.key());
            List<Ballots> ofKey = votes.get(record.key());
            if (unsettled.size() == MAX_READS) {
                coveredTo = unsettled.lastKey();
                records.remove(hash);
            } else if (bucket == null) {
                records.remove(hash);
            } else if (ofKey != null) {
                RegisterState state = RegisterState.of(record.object());
                // With a change feed, an owner has to judge what may have expired by its clock (changes.md X11).
                int marginSeconds = bucket.feed().isOn() ? local.lifetimes().marginSeconds() : 0;
                boolean expired = state.expires()
                        && state.expiryMillis() - 1000L * marginSeconds
                                <= local.lifetimes().nowMillis();
                if (!expired && isConfirmed(Ballots.of(record.object()).accepted(), ofKey, bucket)) {
                    show(hash, record.key(), state.shown());
                } else {
                    unsettled.put(hash, record.key());
                }
            }
        });
        return unsettled;
    }

    /** All owners must confirm it. No coordinator's record backs their votes, so a majority must remain if a minority is lost (consensus.md P6). */
    private static boolean isConfirmed(long accepted, List<Ballots> held, Bucket bucket) {
        return held.stream().filter(ballots -> ballots.confirm(accepted)).count() >= bucket.n();
    }

    private void show(KeyHash hash, Key key, @Nullable VersionedObject shown) {
        if (shown == null) {
            records.remove(hash);
        } else {
            records.put(hash, new KeyedObject(key, shown));
        }
    }
}
