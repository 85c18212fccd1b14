package dev.quorate.dynamodb.tables;

import java.util.List;
import java.util.function.Function;

/** Takes back the settings of an {@code UpdateTable} whose index the cluster has refused. What a later request has changed stays (DB4). */
record TableUndo(TableDefinition before, TableDefinition written) {
    TableDefinition applyTo(TableDefinition table) {
        if (!table.id().equals(written.id())) {
            return table;
        }
        boolean restoresCapacity = hasWrittenCapacity(table);
        TableSettings capacity = (restoresCapacity ? before : table).settings();
        TableSettings settings = new TableSettings(
                capacity.billingMode(),
                capacity.throughput(),
                restored(table, TableSettings::tableClass),
                restored(table, TableSettings::deletionProtection));
        List<IndexDefinition> indexes = table.indexes().stream()
                .map(index -> restoresCapacity ? restored(index) : index)
                .toList();
        return table.withSettings(settings).withIndexes(indexes);
    }

    /** The billing mode and all throughputs must fit each other, so they go back together or not at all. */
    private boolean hasWrittenCapacity(TableDefinition table) {
        return table.settings().billingMode() == written.settings().billingMode()
                && table.settings().throughput().equals(written.settings().throughput())
                && table.indexes().stream()
                        .filter(index -> index.status() != IndexDefinition.Status.DELETING)
                        .allMatch(written.indexes()::contains);
    }

    private <T> T restored(TableDefinition table, Function<TableSettings, T> setting) {
        T present = setting.apply(table.settings());
        return present.equals(setting.apply(written.settings())) ? setting.apply(before.settings()) : present;
    }

    private IndexDefinition restored(IndexDefinition index) {
        IndexDefinition former = before.index(index.name());
        return former == null || index.status() != IndexDefinition.Status.ACTIVE ? index : former;
    }
}
