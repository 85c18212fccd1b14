package dev.quorate.core.coordination.read;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the pages that several owners have sent for a scan or a query, key by key. Where the merged record is not enough, as for a linearizable key
 * whose record may be a proposal that was never chosen, it reads the key by a get. Confined to the event loop.
 *
 * @param <P> the position of a key in the pages: its hash in a scan, and its bytes in a query
 */
public final class PageMerge<P> {
    /** The merge ends with the last of them, and the caller asks for the rest again. */
    public static final int MAX_READS = 64;

    /** Reads one key like a get. */
    public interface KeyReader {
        void read(Key key, Consumer<Result<GetAnswer>> done);
    }

    /** Decides from what each owner holds whether a merged record may be shown without a get. */
    public interface Confirmation {
        /** For reads that promise no more than the merge of R owners. */
        Confirmation NONE = new Confirmation() {
            @Override
            public void heldAt(int position, KeyedObject record) {}

            @Override
            public boolean isNeeded() {
                return false;
            }

            @Override
            public boolean confirms(KeyedObject merged) {
                return true;
            }
        };

        /** Notes a record in the page of the owner at this position of the row. */
        void heldAt(int position, KeyedObject record);

        /** False if all records that were noted may be shown as they are merged. */
        boolean isNeeded();

        boolean confirms(KeyedObject merged);

        /** What a get would answer for a confirmed record; null for nothing. */
        default @Nullable VersionedObject shown(KeyedObject merged) {
            return merged.object();
        }
    }

    private final VersionRules versions;
    private final Confirmation confirmation;
    private final NavigableMap<P, KeyedObject> records;
    // Only used for look-ups: its order is never visible.
    private final Set<P> partial = new HashSet<>();
    private int outstanding;
    private @Nullable Failure failure;

    public PageMerge(VersionRules versions, Comparator<P> order, Confirmation confirmation) {
        this.versions = versions;
        this.confirmation = confirmation;
        this.records = new TreeMap<>(order);
    }

    /** @param position of the owner in the row */
    public void add(int position, P place, KeyedObject record) {
        records.merge(place, record, this::merged);
        confirmation.heldAt(position, record);
    }

    private KeyedObject merged(KeyedObject one, KeyedObject other) {
        VersionedObject both = versions.merge(one.object(), other.object());
        return both == one.object() ? one : new KeyedObject(one.key(), both);
    }

    /**
     * Replaces each record by what a get would answer. Call it once, after the last {@link #add}.
     *
     * @param done receives the position up to which the records are complete: {@code coveredTo}, or an earlier one if too many keys need a get
     */
    public void settle(P coveredTo, KeyReader reader, Consumer<Result<P>> done) {
        List<Map.Entry<P, Key>> unconfirmed = confirmation.isNeeded() ? showConfirmed() : List.of();
        if (unconfirmed.isEmpty()) {
            done.accept(Result.of(coveredTo));
            return;
        }
        boolean cut = unconfirmed.size() == MAX_READS
                && dropsBehind(unconfirmed.get(MAX_READS - 1).getKey());
        P settledTo = cut ? records.lastKey() : coveredTo;
        outstanding = unconfirmed.size();
        for (Map.Entry<P, Key> each : unconfirmed) {
            reader.read(each.getValue(), result -> {
                take(each.getKey(), each.getValue(), result);
                if (--outstanding == 0) {
                    done.accept(failure == null ? Result.of(settledTo) : Result.failed(failure));
                }
            });
        }
    }

    /** Returns the keys that have to be read, and stops at the last one that may be. */
    private List<Map.Entry<P, Key>> showConfirmed() {
        List<Map.Entry<P, Key>> unconfirmed = new ArrayList<>();
        for (Map.Entry<P, KeyedObject> each : new TreeMap<>(records).entrySet()) {
            KeyedObject record = each.getValue();
            if (confirmation.confirms(record)) {
                show(each.getKey(), record.key(), confirmation.shown(record));
            } else {
                unconfirmed.add(Map.entry(each.getKey(), record.key()));
                if (unconfirmed.size() == MAX_READS) {
                    break;
                }
            }
        }
        return unconfirmed;
    }

    /** Returns false if no record lies behind that position. */
    private boolean dropsBehind(P last) {
        SortedMap<P, KeyedObject> rest = records.tailMap(last, false);
        boolean any = !rest.isEmpty();
        rest.clear();
        return any;
    }

    private void take(P place, Key key, Result<GetAnswer> result) {
        if (result instanceof Result.Answered<GetAnswer> read) {
            show(place, key, read.answer().object());
            if (read.answer().partial()) {
                partial.add(place);
            }
        } else if (result instanceof Result.Failed<GetAnswer> failed) {
            failure = failed.failure();
        }
    }

    private void show(P place, Key key, @Nullable VersionedObject shown) {
        if (shown == null) {
            records.remove(place);
        } else {
            records.put(place, new KeyedObject(key, shown));
        }
    }

    /** In the order of the pages, ended ones included. */
    public SortedMap<P, KeyedObject> records() {
        return records;
    }

    /** Whether the record is only the part of its key's values that the answer of a get could carry. */
    public boolean isPartial(P place) {
        return !partial.isEmpty() && partial.contains(place);
    }
}
