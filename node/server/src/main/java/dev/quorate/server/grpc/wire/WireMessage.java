package dev.quorate.server.grpc.wire;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.core.model.Check;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** A message that lists its own fields. It refers to its keys and values, and copies them only when it is written. It must not change once it has a size. */
public abstract class WireMessage {
    private static final int NOT_COUNTED = -1;

    private int size;
    private int @Nullable [] nestedSizes;

    protected WireMessage() {
        this(NOT_COUNTED);
    }

    /** For a message that has arrived with this size. */
    protected WireMessage(int size) {
        this.size = size;
    }

    public static <T> WireMessage of(T value, FieldWriter.Layout<T> layout) {
        return new WireMessage() {
            @Override
            protected void writeFields(FieldWriter out) {
                layout.write(out, value);
            }
        };
    }

    protected abstract void writeFields(FieldWriter out);

    /** In bytes. */
    public final int size() {
        if (size == NOT_COUNTED) {
            count();
        }
        return size;
    }

    final int[] nestedSizes() {
        return nestedSizes == null ? count() : nestedSizes;
    }

    private int[] count() {
        FieldWriter counter = new FieldWriter(null);
        writeFields(counter);
        size = size == NOT_COUNTED ? counter.countedBytes() : size;
        nestedSizes = counter.nestedSizes();
        return nestedSizes;
    }

    /** Fills the first {@link #size} bytes. */
    public final void writeTo(byte[] buffer) {
        CodedOutputStream target = CodedOutputStream.newInstance(buffer, 0, size());
        new FieldWriter(target).writeFieldsOf(this);
        Check.state(target.spaceLeft() == 0, "a message has changed since it was counted");
    }

    final void writeTo(OutputStream stream) throws IOException {
        CodedOutputStream target = CodedOutputStream.newInstance(stream);
        new FieldWriter(target).writeFieldsOf(this);
        target.flush();
    }

    public final byte[] toByteArray() {
        byte[] bytes = new byte[size()];
        writeTo(bytes);
        return bytes;
    }
}
