package dev.quorate.server.storage.damage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.server.storage.damage.TreeWalk.DamagedTreeException;
import dev.quorate.server.storage.lmdb.Fact;
import dev.quorate.server.storage.lmdb.SetAsidePages;
import dev.quorate.server.storage.lmdb.TableSums;
import dev.quorate.server.storage.lmdb.TableSums.StoredSums;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.Snapshot;
import dev.quorate.server.storage.lmdb.TreePages.TreeRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks {@code data.mdb} before LMDB opens it, because LMDB trusts every page. Damage in the catalog, the facts or {@link Table#META} is beyond repair,
 * since they exist nowhere else. The other tables can be rebuilt from the records, and the free list and the {@link SetAsidePages} hold no data
 * (rules.md R9).
 */
final class DataFileCheck {
    /** An ordinary start reads no larger table in full, so that it stays short. */
    private static final long QUICK_PAGES = 4096;

    private static final int IS_DATABASE = 2;
    private static final int TREE_FLAGS = 0x7e;
    private static final int INTEGER_KEYS = 8;

    private final TreePages pages;
    private final long lastPage;
    private final boolean thorough;
    private final SortedMap<Bytes, TreeRecord> catalog = new TreeMap<>();
    private final SortedMap<Bytes, Bytes> facts = new TreeMap<>();
    private final Map<Table, Long> sums = new EnumMap<>(Table.class);
    private final Set<Table> lost = EnumSet.noneOf(Table.class);
    private final List<String> findings = new ArrayList<>();
    private final BitSet used = new BitSet();
    private boolean mayLackFacts;

    private DataFileCheck(TreePages pages, long lastPage, boolean thorough) {
        this.pages = pages;
        this.lastPage = lastPage;
        this.thorough = thorough;
    }

    /** @throws IOException if something is damaged that exists nowhere else */
    static DataFileCheck of(TreePages pages, long lastPage, boolean thorough) throws IOException {
        DataFileCheck check = new DataFileCheck(pages, lastPage, thorough);
        check.run();
        return check;
    }

    /** Reads only the facts and the list of the tables, and compares nothing with its checksums. */
    static DataFileCheck ofFacts(TreePages pages, long lastPage) throws IOException {
        DataFileCheck check = new DataFileCheck(pages, lastPage, false);
        check.readFacts(pages.snapshots().get(0));
        return check;
    }

    /** What is damaged and can be replaced; empty for a sound file. */
    List<String> findings() {
        return findings;
    }

    Set<Table> lostTables() {
        return lost;
    }

    /** Without the pages that are set aside. */
    SortedMap<Bytes, Bytes> facts() {
        return facts;
    }

    /** Of the sound tables, as far as they are known. */
    Map<Table, Long> sums() {
        return sums;
    }

    TreeRecord tree(Table table) {
        return catalog.getOrDefault(TreePages.nameOf(table), TreeRecord.empty());
    }

    /** Whether records lie in this file, as they do before their migration. Of the three signs of that, one may be damaged. */
    boolean holdsRecords() {
        TreeRecord records = tree(Table.DATA);
        return Stream.of(
                                records.entries() != 0,
                                records.root().depth() != 0,
                                records.root().page() != -1)
                        .filter(sign -> sign)
                        .count()
                > 1;
    }

    /** Such a file may have tables that a copy would leave out. */
    boolean isOfLaterRelease() {
        return Fact.formatIn(facts) > Feature.LATEST_LEVEL;
    }

    private void run() throws IOException {
        List<Snapshot> snapshots = pages.snapshots();
        Snapshot present = snapshots.get(0);
        readFacts(present);
        Bytes entry = StoredSums.entryAmong(facts);
        StoredSums stored = entry == null ? null : StoredSums.decode(entry);
        if (entry != null && stored == null) {
            findings.add("its checksums are damaged");
        }
        if (stored != null) {
            requireLatest(stored, snapshots.get(1));
        }
        // An earlier release leaves the entry as it is, and counts its own start.
        boolean current = stored != null
                && stored.transaction() == present.transaction()
                && stored.starts() >= Fact.START_ID.in(facts) >> Integer.SIZE;
        if (stored != null && current) {
            compareFacts(stored);
            sums.putAll(stored.sums());
        } else if (mayLackFacts) {
            throw new DamagedTreeException("the manifest lacks entries");
        }
        if (isOfLaterRelease()) {
            // The caller refuses the file by its format.
            findings.clear();
            return;
        }
        BitSet ofFacts = (BitSet) used.clone();
        for (Table table : Table.values()) {
            checkTable(table);
        }
        if (!holdsRecords()) {
            checkFreeList(present.freeList(), stored != null && !current ? ofFacts : new BitSet());
        }
    }

    private void readFacts(Snapshot snapshot) throws IOException {
        TreeWalk ofCatalog = new TreeWalk(pages, Bytes::compareTo, IS_DATABASE);
        TreeRecord found = ofCatalog.read(snapshot.catalog().root(), (name, entry) -> {
            TreeRecord listed = TreeRecord.in(entry);
            if (listed == null) {
                throw new DamagedTreeException("the list of its tables is damaged");
            }
            catalog.put(name, listed);
        });
        if (found.entries() != snapshot.catalog().entries()) {
            throw new DamagedTreeException("the list of its tables is incomplete");
        }
        accept("the list of its tables", ofCatalog, snapshot.catalog(), found);
        TreeRecord tree = catalog.get(TreePages.nameOfFacts());
        if (tree == null) {
            // LMDB creates the databases of a new file one by one, and this one last.
            if (catalog.values().stream().anyMatch(other -> other.entries() != 0)) {
                throw new DamagedTreeException("the list of its tables lacks the manifest");
            }
            return;
        }
        TreeWalk walk = new TreeWalk(pages);
        try {
            TreeRecord read = walk.read(tree.root(), (key, entry) -> {
                if (!SetAsidePages.isKey(key)) {
                    facts.put(key, Bytes.copyOf(pages.value(entry)));
                }
            });
            accept("the manifest", walk, tree, read);
            mayLackFacts = read.entries() != tree.entries();
        } catch (IOException damaged) {
            // Their keys are the last ones, so all facts have been read.
            if (!SetAsidePages.isKey(walk.reached())) {
                throw new DamagedTreeException("in the manifest, " + damaged.getMessage());
            }
            findings.add("among the pages that are set aside, " + damaged.getMessage());
        }
    }

    /** A damaged number in a meta page can make the transaction before the last one pass for it. */
    private void requireLatest(StoredSums stored, Snapshot other) throws DamagedTreeException {
        DataFileCheck ofOther = new DataFileCheck(pages, lastPage, false);
        try {
            ofOther.readFacts(other);
        } catch (IOException unneeded) {
            return;
        }
        Bytes entry = StoredSums.entryAmong(ofOther.facts);
        StoredSums theirs = entry == null ? null : StoredSums.decode(entry);
        if (theirs != null && theirs.transaction() == stored.transaction() + 1 && theirs.starts() >= stored.starts()) {
            throw new DamagedTreeException("its meta pages hide transaction " + theirs.transaction());
        }
    }

    private void compareFacts(StoredSums stored) throws DamagedTreeException {
        for (Fact fact : Fact.values()) {
            if (fact.ordinal() < stored.facts().size() && stored.facts().get(fact.ordinal()) != fact.in(facts)) {
                throw new DamagedTreeException("its fact " + fact + " differs from the stored copy");
            }
        }
    }

    private void checkTable(Table table) throws IOException {
        TreeRecord tree = tree(table);
        String name = "table " + TreePages.nameOf(table).utf8();
        if (table == Table.DATA) {
            if (!holdsRecords() && !tree.equals(TreeRecord.empty())) {
                findings.add("the figures of " + name + " are wrong");
            }
            return;
        }
        long size = tree.branches() + tree.leaves() + tree.overflows();
        if (!thorough && table != Table.META && size > QUICK_PAGES && size <= lastPage) {
            return;
        }
        try {
            TreeWalk walk = new TreeWalk(pages);
            long[] sum = {0};
            TreeRecord found = walk.read(tree.root(), (key, entry) -> sum[0] += TableSums.of(key, pages.value(entry)));
            Long expected = sums.put(table, sum[0]);
            if (expected == null ? found.entries() != tree.entries() : expected != sum[0]) {
                throw new DamagedTreeException("the entries fail their checksum");
            }
            accept(name, walk, tree, found);
        } catch (IOException damaged) {
            String finding = "in " + name + ", " + damaged.getMessage();
            if (table == Table.META) {
                throw new DamagedTreeException(finding);
            }
            findings.add(finding);
            lost.add(table);
            sums.put(table, 0L);
        }
    }

    private void accept(String name, TreeWalk walk, TreeRecord stored, TreeRecord found) {
        if (!stored.equals(found) || walk.pages().length() - 1 > lastPage) {
            findings.add("the figures of " + name + " are wrong");
        }
        used.or(walk.pages());
    }

    /**
     * LMDB would write over a page in use that the list names.
     *
     * @param ofDoubtfulFacts the pages of facts that their checksums do not confirm. If they are free, a damaged root has led to an earlier state
     */
    private void checkFreeList(TreeRecord tree, BitSet ofDoubtfulFacts) throws DamagedTreeException {
        BitSet free = new BitSet();
        TreeWalk walk = new TreeWalk(pages, Comparator.comparingLong(DataFileCheck::transactionIn), 0);
        try {
            var unused = walk.read(tree.root(), (key, entry) -> addFreePages(key, pages.value(entry), free));
        } catch (IOException damaged) {
            findings.add("in the list of free pages, " + damaged.getMessage());
            return;
        }
        if (free.intersects(ofDoubtfulFacts)) {
            throw new DamagedTreeException("its meta page leads to an earlier manifest");
        }
        if (free.intersects(used)
                || free.intersects(walk.pages())
                || walk.pages().length() - 1 > lastPage
                || (tree.flags() & TREE_FLAGS) != INTEGER_KEYS) {
            findings.add("the list of free pages is wrong");
        }
    }

    /** The value is a count, and so many numbers of pages in descending order. */
    private void addFreePages(Bytes key, ByteBuffer value, BitSet free) throws DamagedTreeException {
        LongBuffer list = value.asLongBuffer();
        if (key.length() != Long.BYTES || list.limit() == 0 || list.get(0) < 0 || list.get(0) >= list.limit()) {
            throw new DamagedTreeException("an entry is damaged");
        }
        long before = Math.min(lastPage + 1, Integer.MAX_VALUE);
        for (int at = 1; at <= list.get(0); at++) {
            long page = list.get(at);
            if (page < 2 || page >= before || free.get((int) page)) {
                throw new DamagedTreeException("page " + page + " is out of place");
            }
            free.set((int) page);
            before = page;
        }
    }

    private static long transactionIn(Bytes key) {
        return key.length() == Long.BYTES
                ? ByteBuffer.wrap(key.unsafeArray())
                        .order(ByteOrder.nativeOrder())
                        .getLong()
                : -1;
    }
}
