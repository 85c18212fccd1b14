package dev.quorate.server.storage.damage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.LmdbFile.FileHeader;
import dev.quorate.server.storage.lmdb.RepairedFile;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.TreeRecord;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code data.mdb} without LMDB, for a repair or a migration, and never writes to it. What it returns may be damaged until {@link #check} has
 * passed. Damage to something that exists nowhere else is a {@link CorruptStorageException}. For one thread.
 */
public final class DataFileReader implements AutoCloseable {
    private final Path file;
    private final FileHeader header;
    private final TreePages pages;
    private DataFileCheck found;

    /** The file exists, and is not empty. */
    public DataFileReader(Path file) throws IOException {
        this.file = file;
        this.header = LmdbFile.header(file);
        this.pages = new TreePages(file, header.pageBytes());
        try {
            this.found = DataFileCheck.ofFacts(pages, header.lastPage());
        } catch (IOException irreplaceable) {
            pages.close();
            throw beyondRepair(String.valueOf(irreplaceable.getMessage()));
        }
    }

    /**
     * Returns what is damaged and would be left out of a copy; empty for a sound file.
     *
     * @param thorough whether to read large tables too. After any finding, they are read anyway
     */
    public String check(boolean thorough) {
        boolean all = thorough || header.truncation() != null;
        try {
            found = DataFileCheck.of(pages, header.lastPage(), all);
        } catch (IOException irreplaceable) {
            throw beyondRepair(String.valueOf(irreplaceable.getMessage()));
        }
        if (found.findings().isEmpty()) {
            return header.truncation() == null ? "" : "it is truncated";
        }
        return all ? String.join("; ", found.findings()) : check(true);
    }

    public CorruptStorageException beyondRepair(String finding) {
        return Objects.requireNonNullElseGet(
                header.truncation(),
                () -> new CorruptStorageException(file + " is damaged, and the node cannot repair it: " + finding
                        + ". Next: " + DamageAdvice.START_EMPTY));
    }

    /** A copy, without the pages that are set aside. */
    public SortedMap<Bytes, Bytes> facts() {
        return new TreeMap<>(found.facts());
    }

    /** Of the sound tables, as far as the check knows them. */
    public Map<Table, Long> sums() {
        return found.sums();
    }

    /** Whether the table of records is in this file, as before storage format 7. */
    public boolean holdsRecords() {
        return found.holdsRecords();
    }

    boolean isOfLaterRelease() {
        return found.isOfLaterRelease();
    }

    public TreeRecord tree(Table table) {
        return found.tree(table);
    }

    public long bytesOf(Table table) {
        TreeRecord tree = tree(table);
        return (tree.branches() + tree.leaves() + tree.overflows()) * header.pageBytes();
    }

    public TreePages pages() {
        return pages;
    }

    /** An entry of {@link Table#META}; null if it is absent. */
    public @Nullable Bytes meta(Bytes wanted) {
        List<Bytes> values = new ArrayList<>();
        try {
            var unused = new TreeWalk(pages).read(tree(Table.META).root(), (key, entry) -> {
                if (key.equals(wanted)) {
                    values.add(Bytes.copyOf(pages.value(entry)));
                }
            });
        } catch (IOException damaged) {
            throw beyondRepair("in table meta, " + damaged.getMessage());
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /** Writes and syncs a data file with these facts and the sound tables, but without records. Call after a thorough {@link #check}. */
    public void copyTo(Path emptyFolder, long mapBytes, Map<Bytes, Bytes> facts) throws IOException {
        try (RepairedFile copy = new RepairedFile(emptyFolder, mapBytes)) {
            for (Table table : Table.values()) {
                if (table != Table.DATA && !found.lostTables().contains(table)) {
                    var unused = new TreeWalk(pages)
                            .read(
                                    tree(table).root(),
                                    (key, entry) ->
                                            copy.add(new TableMutation(table, key, Bytes.copyOf(pages.value(entry)))));
                }
            }
            copy.finish(facts, found.lostTables());
        }
    }

    @Override
    public void close() throws IOException {
        pages.close();
    }
}
