package dev.quorate.server.storage.lmdb;

import static dev.quorate.server.storage.LmdbLayout.BRANCH;
import static dev.quorate.server.storage.LmdbLayout.LEAF;
import static dev.quorate.server.storage.LmdbLayout.META_CATALOG_AT;
import static dev.quorate.server.storage.LmdbLayout.META_FREE_LIST_AT;
import static dev.quorate.server.storage.LmdbLayout.META_TRANSACTION_AT;
import static dev.quorate.server.storage.LmdbLayout.NODE_FLAGS_AT;
import static dev.quorate.server.storage.LmdbLayout.NODE_HEADER_BYTES;
import static dev.quorate.server.storage.LmdbLayout.NODE_KEY_LENGTH_AT;
import static dev.quorate.server.storage.LmdbLayout.NODE_OVERFLOWS;
import static dev.quorate.server.storage.LmdbLayout.OVERFLOW;
import static dev.quorate.server.storage.LmdbLayout.PAGE_HEADER_BYTES;
import static dev.quorate.server.storage.LmdbLayout.PAGE_KIND_AT;
import static dev.quorate.server.storage.LmdbLayout.PAGE_NODES_START_AT;
import static dev.quorate.server.storage.LmdbLayout.PAGE_OFFSETS_END_AT;
import static dev.quorate.server.storage.LmdbLayout.PAGE_OVERFLOW_COUNT_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_BRANCHES_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_BYTES;
import static dev.quorate.server.storage.LmdbLayout.TREE_DEPTH_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_ENTRIES_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_FLAGS_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_LEAVES_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_OVERFLOWS_AT;
import static dev.quorate.server.storage.LmdbLayout.TREE_ROOT_AT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells on which pages of {@code data.mdb} a tree lies, which LMDB does not. It reads the file and not the map, so a damaged page cannot end the process. One thread
 * may use it, on trees that nothing writes meanwhile. {@code LmdbLayout} describes the pages.
 */
public final class TreePages implements AutoCloseable {
    /** An empty tree has depth 0. */
    public record TreeRoot(long page, int depth) {
        static TreeRoot at(ByteBuffer bytes, int offset) {
            return new TreeRoot(bytes.getLong(offset + TREE_ROOT_AT), bytes.getChar(offset + TREE_DEPTH_AT));
        }
    }

    /** All that LMDB stores about a tree. */
    public record TreeRecord(int flags, TreeRoot root, long branches, long leaves, long overflows, long entries) {
        public static TreeRecord empty() {
            return new TreeRecord(0, new TreeRoot(-1, 0), 0, 0, 0, 0);
        }

        /** The value of an entry of the catalog; null if the entry cannot hold one. */
        public static @Nullable TreeRecord in(PageNode entry) {
            return entry.overflows() || entry.valueBytes() != TREE_BYTES ? null : at(entry.page(), entry.valueAt());
        }

        static TreeRecord at(ByteBuffer bytes, int offset) {
            return new TreeRecord(
                    bytes.getChar(offset + TREE_FLAGS_AT),
                    TreeRoot.at(bytes, offset),
                    bytes.getLong(offset + TREE_BRANCHES_AT),
                    bytes.getLong(offset + TREE_LEAVES_AT),
                    bytes.getLong(offset + TREE_OVERFLOWS_AT),
                    bytes.getLong(offset + TREE_ENTRIES_AT));
        }
    }

    /** The state of the file after one transaction. The catalog maps the name of each database to its {@link TreeRecord}. */
    public record Snapshot(long transaction, TreeRecord freeList, TreeRecord catalog) {}

    /** An entry of a leaf, or a child of a branch. */
    public record PageNode(ByteBuffer page, int offset) {
        public Bytes key() {
            return Bytes.copyOf(page.slice(offset + NODE_HEADER_BYTES, page.getChar(offset + NODE_KEY_LENGTH_AT)));
        }

        public long child() {
            return valueBytes() | ((long) page.getChar(offset + NODE_FLAGS_AT) << Integer.SIZE);
        }

        public long valueBytes() {
            return Integer.toUnsignedLong(page.getInt(offset));
        }

        /** Of an entry. */
        public int flags() {
            return page.getChar(offset + NODE_FLAGS_AT);
        }

        public boolean overflows() {
            return (flags() & NODE_OVERFLOWS) != 0;
        }

        public long firstOverflowPage() {
            return page.getLong(valueAt());
        }

        int valueAt() {
            return offset + NODE_HEADER_BYTES + page.getChar(offset + NODE_KEY_LENGTH_AT);
        }
    }

    private final RandomAccessFile file;
    private final long fileBytes;
    private final int pageBytes;

    public TreePages(Path path, int pageBytes) throws IOException {

        this.fileBytes = Files.size(path);
        this.file = new RandomAccessFile(path.toFile(), "r");
        this.pageBytes = pageBytes;
    }

    /** The key of this table's tree in the catalog. */
    public static Bytes nameOf(Table table) {
        return Bytes.utf8(MainEnvironment.nameOf(table));
    }

    /** The key in the catalog of the tree that holds each {@link Fact} and the manifest. */
    public static Bytes nameOfFacts() {
        return Bytes.utf8(MainEnvironment.FACTS);
    }

    /** Those of both meta pages, the present one first. Not during a write. */
    public List<Snapshot> snapshots() throws IOException {
        return Stream.of(read(0, pageBytes), read(pageBytes, pageBytes))
                .map(meta -> new Snapshot(
                        meta.getLong(META_TRANSACTION_AT),
                        TreeRecord.at(meta, META_FREE_LIST_AT),
                        TreeRecord.at(meta, META_CATALOG_AT)))
                .sorted(Comparator.comparingLong(Snapshot::transaction).reversed())
                .toList();
    }

    private List<PageNode> nodes(long number, int kind) throws IOException {
        ByteBuffer page = page(number, kind, pageBytes);
        if (page == null || page.getChar(PAGE_OFFSETS_END_AT) > pageBytes) {
            return List.of();
        }
        List<PageNode> nodes = new ArrayList<>();
        for (int at = PAGE_HEADER_BYTES; at < page.getChar(PAGE_OFFSETS_END_AT); at += Character.BYTES) {
            PageNode node = new PageNode(page, page.getChar(at));
            if (node.offset() + NODE_HEADER_BYTES > pageBytes
                    || node.valueAt() + (kind == LEAF && node.overflows() ? Long.BYTES : 0) > pageBytes) {
                return List.of();
            }
            nodes.add(node);
        }
        return nodes;
    }

    /** How many pages the value has for itself, which may be more than it needs. 0 if the first of them does not confirm it, or the file ends before them. */
    public long overflowCount(PageNode entry) throws IOException {
        long first = entry.firstOverflowPage();
        ByteBuffer header = page(first, OVERFLOW, PAGE_HEADER_BYTES);
        long count =
                header == null || header.getChar(PAGE_KIND_AT) != OVERFLOW ? 0 : header.getInt(PAGE_OVERFLOW_COUNT_AT);
        return count * pageBytes >= PAGE_HEADER_BYTES + entry.valueBytes() && first + count <= fileBytes / pageBytes
                ? count
                : 0;
    }

    /** The entries of a leaf, or the children of a branch. Empty if the page is not sound, or if LMDB would damage it further when it writes to it. */
    public List<PageNode> writableNodes(long number, boolean leaf) throws IOException {
        int kind = leaf ? LEAF : BRANCH;
        List<PageNode> nodes = nodes(number, kind);
        for (PageNode node : nodes) {
            int startOfNodes = node.page().getChar(PAGE_NODES_START_AT);
            long end = node.valueAt() + (leaf && !node.overflows() ? node.valueBytes() : 0);
            if (node.page().getChar(PAGE_KIND_AT) != kind
                    || node.page().getChar(PAGE_OFFSETS_END_AT) != PAGE_HEADER_BYTES + nodes.size() * Character.BYTES
                    || node.page().getChar(PAGE_OFFSETS_END_AT) > startOfNodes
                    || node.offset() < startOfNodes
                    || end > pageBytes) {
                return List.of();
            }
        }
        return nodes;
    }

    public ByteBuffer value(PageNode entry) throws IOException {
        int length = Math.toIntExact(entry.valueBytes());
        return entry.overflows()
                ? read(entry.page().getLong(entry.valueAt()) * pageBytes + PAGE_HEADER_BYTES, length)
                : entry.page().slice(entry.valueAt(), length).order(ByteOrder.nativeOrder());
    }

    private @Nullable ByteBuffer page(long number, int kind, int length) throws IOException {
        if (number < 0 || number >= fileBytes / pageBytes) {
            return null;
        }
        ByteBuffer page = read(number * pageBytes, length);
        return page.getLong(0) == number && (page.getChar(PAGE_KIND_AT) & (BRANCH | LEAF | OVERFLOW)) == kind
                ? page
                : null;
    }

    private ByteBuffer read(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(position);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
