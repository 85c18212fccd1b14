package dev.quorate.core;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Storage for tests of single classes. Batches are durable and reads complete at once, unless the test holds them. */
public final class ManualStorage implements Storage {
    private final TreeMap<Bytes, Bytes> entries = new TreeMap<>();
    private final List<Runnable> heldReads = new ArrayList<>();
    private CompletableFuture<Boolean> synced = CompletableFuture.completedFuture(true);
    private boolean readsHeld;
    private boolean readsBroken;
    private int mostInAPage = Integer.MAX_VALUE;
    private long lsn;

    /** From now on a read throws, though the port promises a stage. */
    public void breakReads() {
        readsBroken = true;
    }

    /** Batches are durable only when the test completes the result. */
    public CompletableFuture<Boolean> holdSyncs() {
        synced = new CompletableFuture<>();
        return synced;
    }

    public void holdReads() {
        readsHeld = true;
    }

    public void releaseReads() {
        readsHeld = false;
        List<Runnable> due = new ArrayList<>(heldReads);
        heldReads.clear();
        due.forEach(Runnable::run);
    }

    /** Limit for the entries of one page, whatever its scan requests. */
    public void pagesOf(int most) {
        mostInAPage = most;
    }

    @Override
    public CompletionStage<@Nullable Bytes> get(Table table, Bytes key) {
        if (readsBroken) {
            throw new IllegalStateException("planted");
        }
        if (!readsHeld) {
            return CompletableFuture.completedFuture(entries.get(place(table, key)));
        }
        // Read now and delivered later, so that a slow reader gets outdated data.
        Bytes found = entries.get(place(table, key));
        CompletableFuture<@Nullable Bytes> stage = new CompletableFuture<>();
        heldReads.add(() -> stage.complete(found));
        return stage;
    }

    @Override
    public CompletionStage<Durable> commit(WriteBatch batch) {
        lsn++;
        for (WriteBatch.TableMutation change : batch.changes()) {
            Bytes value = change.value();
            if (value != null && change.table().combining()) {
                value = LeafDelta.combine(entries.get(place(change.table(), change.key())), value);
            }
            Bytes place = place(change.table(), change.key());
            if (value == null) {
                entries.remove(place);
            } else {
                entries.put(place, value);
            }
        }
        return barrier();
    }

    /** It vouches for nothing. */
    @Override
    public long syncedLsn() {
        return 0;
    }

    @Override
    public CompletionStage<Durable> barrier() {
        Durable durable = new Durable(lsn);
        return synced.thenApply(now -> durable);
    }

    @Override
    public @Nullable Pressure refusal(WriteKind kind) {
        return null;
    }

    @Override
    public CompletionStage<Page> scan(Table table, KeyRange range, ScanBudget budget) {
        return page(table, entries.tailMap(place(table, range.from())), range, budget);
    }

    @Override
    public CompletionStage<Page> scanOrderDescending(KeyRange range, ScanBudget budget) {
        Bytes end = range.endExclusive();
        TreeMap<Bytes, Bytes> below = new TreeMap<>(end == null ? entries : entries.headMap(place(Table.ORDER, end)));
        below.keySet().removeIf(place -> place.at(0) != Table.ORDER.id());
        return page(Table.ORDER, below.descendingMap(), range, budget);
    }

    private CompletionStage<Page> page(Table table, Map<Bytes, Bytes> inOrder, KeyRange range, ScanBudget budget) {
        List<Entry> found = new ArrayList<>();
        for (Map.Entry<Bytes, Bytes> entry : inOrder.entrySet()) {
            Bytes place = entry.getKey();
            Bytes key = Bytes.owning(Arrays.copyOfRange(place.unsafeArray(), 1, place.length()));
            if (place.at(0) != table.id() || !range.contains(key)) {
                break;
            }
            if (found.size() == Math.min(mostInAPage, budget.maxEntries())) {
                Bytes last = found.get(found.size() - 1).key();
                return CompletableFuture.completedFuture(new Page(found, last));
            }
            found.add(new Entry(key, entry.getValue()));
        }
        return CompletableFuture.completedFuture(new Page(found, null));
    }

    @Override
    public int load() {
        return 0;
    }

    private static Bytes place(Table table, Bytes key) {
        byte[] bytes = new byte[key.length() + 1];
        bytes[0] = (byte) table.id();
        System.arraycopy(key.unsafeArray(), 0, bytes, 1, key.length());
        return Bytes.owning(bytes);
    }
}
