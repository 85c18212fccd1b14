package dev.quorate.dynamodb.tables;

/** A checked request that changes a table. It is a pure function, so the catalog applies it again after a failed compare-and-set. */
public interface TableChange {
    String tableName();

    /** @throws DynamoException if the change does not fit the table as it is */
    TableDefinition applyTo(TableDefinition table);
}
