package dev.quorate.core.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Numbers of fixed length in an array, without the buffer that would be larger than most keys. Writers return the position after what they wrote. */
public final class BigEndian {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private BigEndian() {}

    public static int putLong(byte[] target, int position, long value) {
        LONG.set(target, position, value);
        return position + Long.BYTES;
    }

    public static long longAt(byte[] source, int position) {
        return (long) LONG.get(source, position);
    }

    public static int putInt(byte[] target, int position, int value) {
        INT.set(target, position, value);
        return position + Integer.BYTES;
    }

    public static int intAt(byte[] source, int position) {
        return (int) INT.get(source, position);
    }
}
