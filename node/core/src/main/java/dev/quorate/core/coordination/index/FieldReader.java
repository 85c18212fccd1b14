package dev.quorate.core.coordination.index;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of JSON values, and encodes them so that their bytes have the order of their type. No encoding is the beginning of another, so a
 * concatenation sorts field by field. Both are part of the storage format: if two releases read a value differently, queries would miss its key.
 */
public interface FieldReader {
    /**
     * What a value has at the path of a field.
     *
     * @param encoded empty if the field is missing or has another type. For an array, its elements of that type, in their order and with repetitions
     */
    record FieldValue(List<Bytes> encoded, boolean isArray) {
        public static final FieldValue MISSING = new FieldValue(List.of(), false);
    }

    /** Gives the function that reads these fields in one pass over a value. It is used on one event loop. */
    Fields readerOf(List<IndexField> fields);

    interface Fields {
        /** Has an element for each field. All are missing if the bytes are not JSON. It fails for no input. */
        List<FieldValue> read(Bytes value);
    }

    /**
     * Encodes an operand of a query.
     *
     * @param operand the bytes themselves for text and bytes, and decimal text for a number
     * @return null if the type is a number, and the operand is none
     */
    @Nullable
    Bytes encode(FieldType type, Bytes operand);

    /** The bytes with which an encoded text, or encoded bytes, begin if and only if they have this prefix. */
    Bytes encodePrefix(Bytes prefix);
}
