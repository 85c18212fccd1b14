package dev.quorate.server.storage.conversion;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.lmdb.TreePages.TreeRoot;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunKind;
import dev.quorate.server.storage.runs.RunStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Divides the old tree into ranges that are converted one at a time. Their sizes are estimated from the upper levels of the tree, because a node owns only
 * some slots, and so its records are not spread evenly over the hashes.
 */
final class ConversionPlan {
    /** No range is above this part of the tree, unless it is small anyway. This bounds the extra disk. */
    private static final int PARTS = 24;

    /** The first level of the tree with so many pages is not read. */
    private static final int ENOUGH_PAGES = 2048;

    private static final int SAMPLED_LEAVES = 256;

    /** What a run adds to a record, as {@link RunInfo#bytes} counts it. */
    private static final int ENTRY_BYTES = 20;

    private final MergePolicy policy;
    private final long entries;

    // Pages of one level, and hashes between which lie about equally many records.
    private List<Long> level;
    private final List<Long> borders = new ArrayList<>();
    private long entryBytes = ENTRY_BYTES;

    private ConversionPlan(MergePolicy policy, long entries, TreeRoot tree) {
        this.policy = policy;
        this.entries = entries;
        this.level = List.of(tree.page());
    }

    /** Lines for the manifest that cover all hashes; none for an empty tree. Not while records are written to the tree. */
    static List<RunInfo> of(LmdbTables tables, MergePolicy policy) throws IOException {
        long entries = tables.oldTreeEntries();
        List<RunInfo> ranges = new ArrayList<>();
        if (entries > 0) {
            TreeRoot tree = tables.oldTreeRoot();
            ConversionPlan plan = new ConversionPlan(policy, entries, tree);
            try (TreePages pages = tables.openPages()) {
                plan.survey(pages, tree.depth());
            }
            plan.divide(RangeId.ROOT, plan.borders, tables.runs(), ranges);
        }
        return ranges;
    }

    private void survey(TreePages pages, int depth) throws IOException {
        int height = depth;
        for (; height > 1 && level.size() < ENOUGH_PAGES; height--) {
            List<Long> below = new ArrayList<>();
            for (long branch : level) {
                for (PageNode child : pages.children(branch)) {
                    below.add(child.child());
                    addBorder(child);
                }
            }
            level = below;
        }
        int stride = level.size() / SAMPLED_LEAVES + 1;
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        for (int at = 0; at < level.size(); at += stride) {
            for (PageNode entry : firstEntries(pages, level.get(at), height)) {
                sizes.accept(entry.valueBytes());
                // A tree of a few large values has too few branches to tell.
                if (stride == 1) {
                    addBorder(entry);
                }
            }
        }
        entryBytes += (long) sizes.getAverage();
    }

    private void addBorder(PageNode node) {
        Bytes key = node.key();
        if (key.length() == KeyHash.LENGTH) {
            borders.add(KeyHash.fromBytes(key).high());
        }
    }

    private static List<PageNode> firstEntries(TreePages pages, long page, int height) throws IOException {
        if (height == 1) {
            return pages.entries(page);
        }
        List<PageNode> children = pages.children(page);
        return children.isEmpty()
                ? children
                : firstEntries(pages, children.get(0).child(), height - 1);
    }

    private void divide(RangeId range, List<Long> within, RunStore store, List<RunInfo> ranges) {
        long count = Math.max(1, entries * within.size() / Math.max(1, borders.size()));
        long mostBytes =
                Math.min(policy.limit(range.depth()), Math.max(policy.tableBytes() / 8, entries * entryBytes / PARTS));
        // The root is always divided, so that flushed runs never wait for a range to be converted.
        if (range.depth() == 0
                || (count * entryBytes >= mostBytes && within.size() > 2 && range.depth() < RangeId.DEEPEST)) {
            for (int number = 0; number < RangeId.QUARTERS; number++) {
                RangeId quarter = range.quarter(number);
                divide(quarter, within.stream().filter(quarter::contains).toList(), store, ranges);
            }
        } else {
            ranges.add(new RunInfo(store.nextId(), RunKind.TREE, range, 0, count * entryBytes, count, 0, 0));
        }
    }
}
