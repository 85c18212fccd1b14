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
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells on which pages of {@code data.mdb} a tree lies, which LMDB does not. It reads the file and not the map, so a punched page is only zeros. One thread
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

    private final Path path;
    private final RandomAccessFile file;
    private final long fileBytes;
    private final int pageBytes;

    public TreePages(Path path, int pageBytes) throws IOException {
        this.path = path;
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

    private ByteBuffer meta() throws IOException {
        ByteBuffer first = read(0, pageBytes);
        ByteBuffer second = read(pageBytes, pageBytes);
        return first.getLong(META_TRANSACTION_AT) >= second.getLong(META_TRANSACTION_AT) ? first : second;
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

    /** Not during a write. */
    public long lastTransaction() throws IOException {
        return meta().getLong(META_TRANSACTION_AT);
    }

    /** Maps the number of a transaction to a count and so many page numbers, all u64. Not during a write. */
    public TreeRoot freeList() throws IOException {
        return TreeRoot.at(meta(), META_FREE_LIST_AT);
    }

    /** Not during a write. */
    TreeRoot records() throws IOException {
        Bytes name = nameOf(Table.DATA);
        for (long leaf : leaves(TreeRoot.at(meta(), META_CATALOG_AT), name, name, Bytes::compareTo)) {
            for (PageNode entry : entries(leaf)) {
                if (entry.key().equals(name)) {
                    return TreeRoot.at(entry.page(), entry.valueAt());
                }
            }
        }
        throw new IOException(path.getFileName() + " has no table of records");
    }

    /** In the order of their keys, from the leaf on which a search for {@code first} ends to that for {@code last}. Reads only branches. */
    public long[] leaves(TreeRoot tree, Bytes first, Bytes last, Comparator<Bytes> order) throws IOException {
        long[] level = tree.depth() == 0 ? new long[0] : new long[] {tree.page()};
        for (int depth = 1; depth < tree.depth(); depth++) {
            LongStream.Builder below = LongStream.builder();
            for (long branch : level) {
                List<PageNode> children = children(branch);
                for (int at = 0; at < children.size(); at++) {
                    boolean before = at + 1 < children.size()
                            && order.compare(children.get(at + 1).key(), first) <= 0;
                    boolean after = at > 0 && order.compare(children.get(at).key(), last) > 0;
                    if (!before && !after) {
                        below.add(children.get(at).child());
                    }
                }
            }
            level = below.build().toArray();
        }
        return level;
    }

    /** Empty unless the page is a sound branch. */
    public List<PageNode> children(long branch) throws IOException {
        return nodes(branch, BRANCH);
    }

    /** Empty unless the page is a sound leaf. */
    public List<PageNode> entries(long leaf) throws IOException {
        return nodes(leaf, LEAF);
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

    /** The pages that the value has for itself. Empty if it lies in its leaf, or if the first of them does not confirm it. */
    public LongStream overflowPages(PageNode entry) throws IOException {
        if (!entry.overflows()) {
            return LongStream.empty();
        }
        long first = entry.page().getLong(entry.valueAt());
        long count = (PAGE_HEADER_BYTES + entry.valueBytes() - 1) / pageBytes + 1;
        ByteBuffer header = page(first, OVERFLOW, PAGE_HEADER_BYTES);
        return header != null && header.getInt(PAGE_OVERFLOW_COUNT_AT) >= count
                ? LongStream.range(first, first + count)
                : LongStream.empty();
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

    /** As {@link #entries} or {@link #children}, and empty too if LMDB would damage the page further when it writes to it. */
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
