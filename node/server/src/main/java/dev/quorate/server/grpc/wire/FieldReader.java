package dev.quorate.server.grpc.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import dev.quorate.core.model.Bytes;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads the fields of one message, and of those in it. It refuses what protobuf's generated parsers refuse. All that it returns is copied, so the buffer
 * may be used again, and a small key never keeps a large message in memory.
 *
 * <p>A decoder switches over {@link #field}, with cases such as {@code KEY_FIELD_NUMBER | DELIMITED}. A known number with another type is thus an unknown
 * field, as protobuf demands. A message that occurs twice must be read into the same object, since the two are merged.
 */
public final class FieldReader {
    private static final int TYPE_BITS = 3;

    public static final int VARINT = WireFormat.WIRETYPE_VARINT << (Integer.SIZE - TYPE_BITS);
    public static final int FIXED64 = WireFormat.WIRETYPE_FIXED64 << (Integer.SIZE - TYPE_BITS);
    public static final int DELIMITED = WireFormat.WIRETYPE_LENGTH_DELIMITED << (Integer.SIZE - TYPE_BITS);

    /** Reads all fields of a message. */
    public interface Decoder<T> {
        T read(FieldReader in) throws IOException;
    }

    /** Takes the fields of a message, and keeps the values of those that are absent. */
    public interface Mergeable {
        void mergeFrom(FieldReader in) throws IOException;
    }

    private final byte[] buffer;
    private final CodedInputStream in;

    private int tag;
    private int tagStart;

    // The last string, and where it lies in the buffer.
    private String string = "";
    private int stringStart;
    private int stringEnd;

    private FieldReader(byte[] buffer, int length) {
        this.buffer = buffer;
        this.in = CodedInputStream.newInstance(buffer, 0, length);
    }

    /** Decodes the message at the start of the buffer. */
    public static <T> T decode(byte[] buffer, int length, Decoder<T> decoder) throws InvalidProtocolBufferException {
        try {
            return decoder.read(new FieldReader(buffer, length));
        } catch (InvalidProtocolBufferException invalid) {
            throw invalid;
        } catch (IOException impossible) {
            throw new InvalidProtocolBufferException(impossible);
        }
    }

    /** Goes to the next field, whose value must then be read or skipped. False at the end of the current message. */
    public boolean next() throws IOException {
        tagStart = in.getTotalBytesRead();
        tag = in.readTag();
        return tag != 0;
    }

    /** The number of the field, with its type in the highest bits. */
    public int field() {
        return Integer.rotateRight(tag, TYPE_BITS);
    }

    /** Of the current message. Before its first field, that is its size. */
    public int remainingBytes() {
        return in.getBytesUntilLimit();
    }

    /** Also for uint32 and enums. */
    public int int32() throws IOException {
        return in.readInt32();
    }

    /** Also for uint64. */
    public long int64() throws IOException {
        return in.readInt64();
    }

    public long sint64() throws IOException {
        return in.readSInt64();
    }

    /** Also for sfixed64. */
    public long fixed64() throws IOException {
        return in.readFixed64();
    }

    public boolean bool() throws IOException {
        return in.readBool();
    }

    public Bytes bytes() throws IOException {
        int start = skipDelimited();
        int end = in.getTotalBytesRead();
        return start == end ? Bytes.EMPTY : Bytes.owning(Arrays.copyOfRange(buffer, start, end));
    }

    /** Equal strings in a row are one object, since the operations of a message mostly name the same bucket. */
    public String string() throws IOException {
        int lengthStart = in.getTotalBytesRead();
        int start = skipDelimited();
        int end = in.getTotalBytesRead();
        if (!Arrays.equals(buffer, start, end, buffer, stringStart, stringEnd)) {
            string = CodedInputStream.newInstance(buffer, lengthStart, end - lengthStart)
                    .readStringRequireUtf8();
            stringStart = start;
            stringEnd = end;
        }
        return string;
    }

    /** Returns where the value begins. */
    private int skipDelimited() throws IOException {
        int length = in.readRawVarint32();
        int start = in.getTotalBytesRead();
        in.skipRawBytes(length);
        return start;
    }

    /** Makes the field's message the current one. After its last field, pass the result to {@link #leave}. */
    public int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    public void leave(int outer) {
        in.popLimit(outer);
    }

    public <T> T message(Decoder<T> decoder) throws IOException {
        int outer = enter();
        T message = decoder.read(this);
        leave(outer);
        return message;
    }

    public <T extends Mergeable> T mergeInto(T message) throws IOException {
        int outer = enter();
        message.mergeFrom(this);
        leave(outer);
        return message;
    }

    /** For a field whose message keeps its generated class. */
    public void mergeIntoGenerated(MessageLite.Builder message) throws IOException {
        in.readMessage(message, ExtensionRegistryLite.getEmptyRegistry());
    }

    /** Leaves the field, known or not, to the generated class of the current message. */
    public void passTo(MessageLite.Builder current) throws IOException {
        skip();
        current.mergeFrom(buffer, tagStart, in.getTotalBytesRead() - tagStart);
    }

    public void skip() throws IOException {
        if (!in.skipField(tag)) {
            throw new InvalidProtocolBufferException("Protocol message end-group tag did not match expected tag.");
        }
    }
}
