package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.OrderTable.Listing;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Makes one listing from pages of {@link Table#ORDER}. Usually the first is enough. A page that ends in a tie of
 * {@link OrderLayout} is followed by the rest of that tie, since any entry there may be the next in order. However large the tie is, no more sort keys are
 * kept than the listing returns (groups.md Q15).
 */
final class OrderListing {
    private static final int MAX_PAGE_BYTES = 1 << 20;
    private static final Storage.ScanBudget PAGE_OF_TIE = new Storage.ScanBudget(512, 256 << 10);

    private final KeyRange sortKeys;
    private final boolean reverse;
    private final Comparator<Bytes> order;
    private final int maxEntries;
    private final List<Bytes> kept = new ArrayList<>();

    /** The keys of the table that no page has covered. */
    private KeyRange unread;
    /** The tie in which the last page has ended, if it has. */
    private @Nullable KeyRange tie;

    private boolean hasLeftOut;

    OrderListing(KeyHash group, KeyRange sortKeys, boolean reverse, int maxEntries) {
        this.sortKeys = sortKeys;
        this.reverse = reverse;
        this.order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
        this.maxEntries = maxEntries;
        this.unread = OrderLayout.rangeOf(group, sortKeys);
    }

    /** Asks for the page that it needs next. */
    CompletionStage<Storage.Page> scanIn(Storage storage) {
        Storage.ScanBudget budget = tie == null ? new Storage.ScanBudget(maxEntries, MAX_PAGE_BYTES) : PAGE_OF_TIE;
        return reverse
                ? storage.scanOrderDescending(nextRange(), budget)
                : storage.scan(Table.ORDER, nextRange(), budget);
    }

    private KeyRange nextRange() {
        if (tie == null) {
            return unread;
        }
        return reverse
                ? new KeyRange(tie.from(), unread.endExclusive())
                : new KeyRange(unread.from(), tie.endExclusive());
    }

    /** Takes the page of {@link #scanIn}, whose entries are sound. Returns null if it needs another. */
    @Nullable
    Listing take(Storage.Page page) {
        keepFirst(page.entries());
        Bytes last = page.resumeAfter();
        if (last == null) {
            return tie == null ? coveringTo(null) : leave(tie);
        }
        if (!OrderLayout.isInTie(last)) {
            return coveringTo(OrderLayout.headIn(last));
        }
        tie = OrderLayout.tieOf(last);
        unread = reverse ? unread.before(last) : unread.after(last);
        return null;
    }

    private void keepFirst(List<Storage.Entry> entries) {
        for (Storage.Entry entry : entries) {
            Bytes sortKey = OrderLayout.sortKeyOf(entry);
            if (sortKeys.contains(sortKey)) {
                kept.add(sortKey);
            }
        }
        kept.sort(order);
        if (kept.size() > maxEntries) {
            kept.subList(maxEntries, kept.size()).clear();
            hasLeftOut = true;
        }
    }

    /** A key in a tie does not show its sort key, and may be an erased one. So only a kept sort key can say how far the listing has come. */
    private @Nullable Listing leave(KeyRange finished) {
        tie = null;
        unread = reverse
                ? unread.before(finished.from())
                : new KeyRange(Objects.requireNonNull(finished.endExclusive()), unread.endExclusive());
        if (unread.isEmpty()) {
            return coveringTo(null);
        }
        return kept.isEmpty() ? null : coveringTo(lastKept());
    }

    /** @param lastRead null at the end of the range */
    private Listing coveringTo(@Nullable Bytes lastRead) {
        return new Listing(kept, hasLeftOut ? lastKept() : lastRead);
    }

    private Bytes lastKept() {
        return kept.get(kept.size() - 1);
    }
}
