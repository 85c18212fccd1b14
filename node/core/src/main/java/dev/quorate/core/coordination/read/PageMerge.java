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
import java.util.List;
import java.util.Objects;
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

    /** @param partial whether the record is only the part of its key's values that the answer of a get could carry */
    public record Merged<P>(P place, KeyedObject record, boolean partial) {}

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
    private final Comparator<P> order;
    // Ascending by that order. While the merge is settled, null stands for a key that has turned out absent.
    private final List<@Nullable Merged<P>> records = new ArrayList<>();

    /** The records before this index precede the rest of the page that is being added. */
    private int passed;

    private int outstanding;
    private @Nullable Failure failure;

    public PageMerge(VersionRules versions, Comparator<P> order, Confirmation confirmation) {
        this.versions = versions;
        this.confirmation = confirmation;
        this.order = order;
    }

    /** Call before the records of each owner. */
    public void beginPage() {
        passed = 0;
    }

    /**
     * Takes the records of a page in their order. Where the owners agree, each costs one comparison.
     *
     * @param position of the owner in the row
     */
    public void add(int position, P place, KeyedObject record) {
        int comparison = 1;
        while (passed < records.size() && (comparison = order.compare(place, at(passed).place)) > 0) {
            passed++;
        }
        if (comparison == 0) {
            VersionedObject held = at(passed).record.object();
            show(passed, versions.merge(held, record.object()), false);
        } else {
            records.add(passed, new Merged<>(place, record, false));
        }
        passed++;
        confirmation.heldAt(position, record);
    }

    /**
     * Replaces each record by what a get would answer. Call it once, after the last {@link #add}.
     *
     * @param done receives the position up to which the records are complete: {@code coveredTo}, or an earlier one if too many keys need a get
     */
    public void settle(P coveredTo, KeyReader reader, Consumer<Result<P>> done) {
        List<Integer> unconfirmed = confirmation.isNeeded() ? showConfirmed() : List.of();
        if (unconfirmed.isEmpty()) {
            done.accept(Result.of(coveredTo));
            return;
        }
        boolean cut = unconfirmed.size() == MAX_READS && dropsBehind(unconfirmed.get(MAX_READS - 1));
        P settledTo = cut ? at(records.size() - 1).place : coveredTo;
        outstanding = unconfirmed.size();
        for (int index : unconfirmed) {
            reader.read(at(index).record.key(), result -> {
                take(index, result);
                if (--outstanding == 0) {
                    done.accept(failure == null ? Result.of(settledTo) : Result.failed(failure));
                }
            });
        }
    }

    /** Returns the indexes of the keys that have to be read, and stops at the last one that may be. */
    private List<Integer> showConfirmed() {
        List<Integer> unconfirmed = new ArrayList<>();
        for (int index = 0; index < records.size() && unconfirmed.size() < MAX_READS; index++) {
            KeyedObject record = at(index).record;
            if (confirmation.confirms(record)) {
                show(index, confirmation.shown(record), false);
            } else {
                unconfirmed.add(index);
            }
        }
        return unconfirmed;
    }

    /** Returns false if no record lies behind that index. */
    private boolean dropsBehind(int last) {
        boolean any = last + 1 < records.size();
        records.subList(last + 1, records.size()).clear();
        return any;
    }

    private void take(int index, Result<GetAnswer> result) {
        if (result instanceof Result.Answered<GetAnswer> read) {
            show(index, read.answer().object(), read.answer().partial());
        } else if (result instanceof Result.Failed<GetAnswer> failed) {
            failure = failed.failure();
        }
    }

    private void show(int index, @Nullable VersionedObject shown, boolean partial) {
        Merged<P> held = at(index);
        if (shown == null) {
            records.set(index, null);
        } else if (shown != held.record.object() || partial) {
            records.set(index, new Merged<>(held.place, new KeyedObject(held.record.key(), shown), partial));
        }
    }

    private Merged<P> at(int index) {
        return Objects.requireNonNull(records.get(index));
    }

    /** In the order of the pages, ended ones included. */
    public List<Merged<P>> records() {
        List<Merged<P>> present = new ArrayList<>(records.size());
        for (Merged<P> each : records) {
            if (each != null) {
                present.add(each);
            }
        }
        return present;
    }
}
