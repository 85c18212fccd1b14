package dev.quorate.server.storage;

/**
 * The layout of LMDB's pages, in version 1 of its data format. These pages have no checksums, and LMDB ends the process on a garbled one, so a node reads
 * them with its own code wherever it must survive damage. Numbers are in the machine's byte order, and each field below follows its offset.
 *
 * <pre>
 * page   0 u64 own number | 10 u16 kind | 12 u16 end of the offsets, or u32 overflow pages | 14 u16 start of the nodes | 16 u16 offset of each node
 * node   0 u32 value length | 4 u16 flags | 6 u16 key length | 8 key | value, or u64 first overflow page
 * tree   4 u16 flags | 6 u16 depth | 8 u64 branch pages | 16 u64 leaves | 24 u64 overflow pages | 32 u64 entries | 40 u64 root
 * meta   16 u32 magic | 20 u32 version | 40 tree of the free list | 88 tree of the catalog | 136 u64 last page in use | 144 u64 transaction
 * </pre>
 *
 * <p>Pages 0 and 1 are meta pages, of which the one with the higher transaction counts. The catalog maps the name of each table to its tree. In a branch,
 * the first six bytes of a node are the number of a child, and the first node has no key.
 */
public final class LmdbLayout {
    /** LMDB takes the page size of the system, which is at least this. */
    public static final int MIN_SYSTEM_PAGE_BYTES = 4 << 10;

    public static final int MAX_PAGE_BYTES = 64 << 10;

    public static final int PAGE_KIND_AT = 10;
    public static final int PAGE_OFFSETS_END_AT = 12;
    public static final int PAGE_OVERFLOW_COUNT_AT = 12;
    public static final int PAGE_NODES_START_AT = 14;
    public static final int PAGE_HEADER_BYTES = 16;

    // The kinds of page.
    public static final int BRANCH = 1;
    public static final int LEAF = 2;
    public static final int OVERFLOW = 4;

    public static final int NODE_FLAGS_AT = 4;
    public static final int NODE_KEY_LENGTH_AT = 6;
    public static final int NODE_HEADER_BYTES = 8;

    /** The flag of a node whose value has pages of its own. */
    public static final int NODE_OVERFLOWS = 1;

    public static final int TREE_FLAGS_AT = 4;
    public static final int TREE_DEPTH_AT = 6;
    public static final int TREE_BRANCHES_AT = 8;
    public static final int TREE_LEAVES_AT = 16;
    public static final int TREE_OVERFLOWS_AT = 24;
    public static final int TREE_ENTRIES_AT = 32;
    public static final int TREE_ROOT_AT = 40;
    public static final int TREE_BYTES = 48;

    public static final int META_MAGIC_AT = 16;
    public static final int META_VERSION_AT = 20;
    public static final int META_FREE_LIST_AT = 40;
    public static final int META_CATALOG_AT = META_FREE_LIST_AT + TREE_BYTES;
    public static final int META_LAST_PAGE_AT = 136;
    public static final int META_TRANSACTION_AT = 144;
    public static final int META_BYTES = 152;

    /** A u32 in the first bytes of the free list's tree, which no other tree uses. */
    public static final int META_PAGE_BYTES_AT = META_FREE_LIST_AT;

    public static final int MAGIC = 0xBEEFC0DE;
    public static final int VERSION = 1;

    private LmdbLayout() {}
}
