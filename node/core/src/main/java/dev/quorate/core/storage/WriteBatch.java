package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes of one or more tables that become visible, and durable, together. Must not be changed after {@link
 * Storage#commit}.
 */
public final class WriteBatch {
    /** Limit of LMDB for the key of a table, in bytes. The minimum is one byte. */
    public static final int MAX_KEY_LENGTH = 511;

    /** One change; {@code value} null deletes. In a combining table, the value is added. */
    public record TableMutation(
            Table table, Bytes key, @Nullable Bytes value) {
        public TableMutation {
            if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
                throw new IllegalArgumentException("a key of table " + table + " must have 1 to " + MAX_KEY_LENGTH
                        + " bytes, not " + key.length());
            }
            if (table.combining() && !LeafDelta.isDelta(key, value)) {
                throw new IllegalArgumentException("invalid change of table " + table);
            }
        }
    }

    private final List<TableMutation> changes = new ArrayList<>(2);

    public static WriteBatch put(Table table, Bytes key, Bytes value) {
        return new WriteBatch().andPut(table, key, value);
    }

    public WriteBatch andPut(Table table, Bytes key, Bytes value) {
        changes.add(new TableMutation(table, key, value));
        return this;
    }

    public WriteBatch andDelete(Table table, Bytes key) {
        changes.add(new TableMutation(table, key, null));
        return this;
    }

    /** Adds to a leaf of the hash tree. */
    public WriteBatch andAdd(LeafDelta delta) {
        return andPut(Table.MERKLE, delta.key(), delta.value());
    }

    boolean touches(Table table) {
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).table() == table) {
                return true;
            }
        }
        return false;
    }

    /** In the order in which they were added; a later change of the same key wins. */
    public List<TableMutation> changes() {
        return changes;
    }
}
