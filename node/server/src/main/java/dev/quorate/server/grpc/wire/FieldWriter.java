package dev.quorate.server.grpc.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import dev.quorate.core.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes fields, or only counts their bytes, so that one list of a message's fields gives both its size and its encoding. A list in the order of the
 * fields' numbers gives the bytes of the generated class. Zero, false and empty values are left out, except by the methods for optional fields.
 */
public final class FieldWriter {
    /** Lists the fields for a value. It is called to count and to write, and must list the same each time. */
    public interface Layout<T> {
        void write(FieldWriter out, T value);
    }

    /** The same for a message that has one number more than the value. */
    public interface NumberedLayout<T> {
        void write(FieldWriter out, T value, long number);
    }

    private static final int[] NO_SIZES = {};

    /** Null while the bytes are only counted. */
    private final @Nullable CodedOutputStream target;

    private int counted;

    /** A message within another begins with its size. Counting notes these sizes in the order in which writing needs them. */
    private int[] nestedSizes = NO_SIZES;

    private int nested;

    FieldWriter(@Nullable CodedOutputStream target) {
        this.target = target;
    }

    int countedBytes() {
        return counted;
    }

    int[] nestedSizes() {
        return nestedSizes;
    }

    void writeFieldsOf(WireMessage message) {
        int[] outerSizes = nestedSizes;
        int outer = nested;
        nestedSizes = message.nestedSizes();
        nested = 0;
        message.writeFields(this);
        nestedSizes = outerSizes;
        nested = outer;
    }

    /** Also for uint64, int32 and enums. */
    public void int64(int field, long value) {
        if (value != 0) {
            optionalInt64(field, value);
        }
    }

    public void optionalInt64(int field, long value) {
        tag(field, WireFormat.WIRETYPE_VARINT);
        varint(value);
    }

    public void optionalSint64(int field, long value) {
        optionalInt64(field, CodedOutputStream.encodeZigZag64(value));
    }

    public void uint32(int field, int value) {
        int64(field, Integer.toUnsignedLong(value));
    }

    public void optionalUint32(int field, int value) {
        optionalInt64(field, Integer.toUnsignedLong(value));
    }

    public void bool(int field, boolean value) {
        int64(field, value ? 1 : 0);
    }

    /** Also for sfixed64. */
    public void fixed64(int field, long value) {
        if (value == 0) {
            return;
        }
        tag(field, WireFormat.WIRETYPE_FIXED64);
        if (target == null) {
            counted += Long.BYTES;
            return;
        }
        try {
            target.writeFixed64NoTag(value);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public void bytes(int field, Bytes value) {
        if (!value.isEmpty()) {
            optionalBytes(field, value);
        }
    }

    /** Null is absent. */
    public void optionalBytes(int field, @Nullable Bytes value) {
        if (value != null) {
            delimited(field, value.length());
            raw(value.backingArray(), value.offset(), value.length());
        }
    }

    public void string(int field, String value) {
        if (value.isEmpty()) {
            return;
        }
        if (target == null) {
            counted += CodedOutputStream.computeStringSize(field, value);
            return;
        }
        try {
            target.writeString(field, value);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A string such as {@code n2}, of a prefix in ASCII and the digits of a positive number. */
    public void numberedString(int field, byte[] prefix, long number) {
        int digits = 1;
        for (long rest = number; rest >= 10; rest /= 10) {
            digits++;
        }
        delimited(field, prefix.length + digits);
        raw(prefix, 0, prefix.length);
        if (target == null) {
            counted += digits;
        } else {
            digitsOf(number);
        }
    }

    private void digitsOf(long number) {
        if (number >= 10) {
            digitsOf(number / 10);
        }
        // A character of ASCII is its own varint.
        varint('0' + number % 10);
    }

    public void timestamp(int field, long epochMillis) {
        int place = beginNested(field);
        int64(Timestamp.SECONDS_FIELD_NUMBER, Math.floorDiv(epochMillis, 1000L));
        int64(Timestamp.NANOS_FIELD_NUMBER, Math.floorMod(epochMillis, 1000L) * 1_000_000);
        endNested(field, place);
    }

    public <T> void message(int field, T value, Layout<T> layout) {
        int place = beginNested(field);
        layout.write(this, value);
        endNested(field, place);
    }

    public <T> void message(int field, T value, long number, NumberedLayout<T> layout) {
        int place = beginNested(field);
        layout.write(this, value, number);
        endNested(field, place);
    }

    /** Returns the place of the message's size. */
    private int beginNested(int field) {
        if (target != null) {
            delimited(field, nestedSizes[nested]);
        } else {
            if (nested == nestedSizes.length) {
                nestedSizes = Arrays.copyOf(nestedSizes, Math.max(4, 2 * nested));
            }
            nestedSizes[nested] = -counted;
        }
        return nested++;
    }

    private void endNested(int field, int place) {
        if (target == null) {
            nestedSizes[place] += counted;
            delimited(field, nestedSizes[place]);
        }
    }

    public void message(int field, WireMessage message) {
        delimited(field, message.size());
        if (target == null) {
            counted += message.size();
        } else {
            writeFieldsOf(message);
        }
    }

    /** Null is absent. */
    public void generated(int field, @Nullable MessageLite message) {
        if (message != null) {
            delimited(field, message.getSerializedSize());
            fieldsOf(message);
        }
    }

    /** Adds the fields of a generated message to the current one. */
    public void fieldsOf(MessageLite message) {
        if (target == null) {
            counted += message.getSerializedSize();
            return;
        }
        try {
            message.writeTo(target);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void delimited(int field, int length) {
        tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        varint(length);
    }

    private void tag(int field, int type) {
        varint(((long) field << 3) | type);
    }

    private void varint(long value) {
        if (target == null) {
            counted += CodedOutputStream.computeUInt64SizeNoTag(value);
            return;
        }
        try {
            // Most are tags and short lengths.
            if (value >>> 7 == 0) {
                target.writeRawByte((byte) value);
            } else {
                target.writeUInt64NoTag(value);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void raw(byte[] bytes, int offset, int length) {
        if (target == null) {
            counted += length;
            return;
        }
        try {
            target.writeRawBytes(bytes, offset, length);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
