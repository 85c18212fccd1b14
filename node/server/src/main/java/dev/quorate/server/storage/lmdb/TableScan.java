package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The request for one page of a table, which the disk and the memory tables each answer in part.
 *
 * @param bucketIds null for a scan that skips nothing; otherwise the table is that of records
 * @param descending only for {@link Table#ORDER}
 */
public record TableScan(
        Table table, @Nullable Set<Integer> bucketIds, KeyRange range, boolean descending, ScanBudget budget) {
    public static TableScan ascending(Table table, KeyRange range, ScanBudget budget) {
        return new TableScan(table, null, range, false, budget);
    }

    public static TableScan ofBuckets(Set<Integer> bucketIds, KeyRange range, ScanBudget budget) {
        return new TableScan(Table.DATA, bucketIds, range, false, budget);
    }

    public static TableScan orderDescending(KeyRange range, ScanBudget budget) {
        return new TableScan(Table.ORDER, null, range, true, budget);
    }
}
