package dev.quorate.fields;

import dev.quorate.core.model.Bytes;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/** The encoded elements of a JSON array, one after the other. As objects of their own, those of a value of 1 MiB could take 25 MiB for each field. */
final class PackedList extends AbstractList<Bytes> implements RandomAccess {
    private byte[] bytes = new byte[32];

    /** Has one more than the size, which is the end of the last element. */
    private int[] starts = new int[8];

    private int size;

    void append(byte[] element) {
        int start = starts[size];
        int end = start + element.length;
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        System.arraycopy(element, 0, bytes, start, element.length);
        if (++size == starts.length) {
            starts = Arrays.copyOf(starts, 2 * size);
        }
        starts[size] = end;
    }

    @Override
    public Bytes get(int index) {
        Objects.checkIndex(index, size);
        return Bytes.partOf(bytes, starts[index], starts[index + 1] - starts[index]);
    }

    @Override
    public int size() {
        return size;
    }
}
