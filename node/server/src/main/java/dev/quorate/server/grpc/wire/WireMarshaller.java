package dev.quorate.server.grpc.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/** Passes messages between gRPC and their own decoders and lists of fields. It fails for invalid bytes as gRPC's marshaller for protobuf does. */
public final class WireMarshaller<T> implements MethodDescriptor.Marshaller<T> {
    /** A larger message is written in pieces, so that its values are copied only once. */
    private static final int WHOLE_BYTES = 32 << 10;

    /** For the message that the thread reads or writes now. The reference is weak, so one large message does not keep its memory. */
    private static final ThreadLocal<@Nullable WeakReference<byte[]>> BUFFER = new ThreadLocal<>();

    private final FieldReader.Decoder<T> decoder;

    private WireMarshaller(FieldReader.Decoder<T> decoder) {
        this.decoder = decoder;
    }

    /** It can also send the messages if they are a {@link WireMessage}. */
    public static <T> MethodDescriptor.Marshaller<T> of(FieldReader.Decoder<T> decoder) {
        return new WireMarshaller<>(decoder);
    }

    /** For messages that a node never receives. */
    public static <T extends WireMessage> MethodDescriptor.Marshaller<T> sending() {
        return of(in -> {
            throw new UnsupportedOperationException("a node only sends this message");
        });
    }

    @Override
    public InputStream stream(T message) {
        return new EncodingStream((WireMessage) message);
    }

    /** gRPC has checked the size of the message, or checks it while it decompresses. */
    @Override
    public T parse(InputStream stream) {
        try {
            if (stream instanceof KnownLength) {
                int size = stream.available();
                byte[] buffer = buffer(size);
                return FieldReader.decode(buffer, stream.readNBytes(buffer, 0, size), decoder);
            }
            byte[] bytes = stream.readAllBytes();
            return FieldReader.decode(bytes, bytes.length, decoder);
        } catch (IOException failed) {
            throw Status.INTERNAL
                    .withDescription("Invalid protobuf byte sequence")
                    .withCause(
                            failed instanceof InvalidProtocolBufferException
                                    ? failed
                                    : new InvalidProtocolBufferException(failed))
                    .asRuntimeException();
        }
    }

    private static byte[] buffer(int size) {
        WeakReference<byte[]> kept = BUFFER.get();
        byte[] buffer = kept == null ? null : kept.get();
        if (buffer == null || buffer.length < size) {
            buffer = new byte[Math.max(size, WHOLE_BYTES)];
            BUFFER.set(new WeakReference<>(buffer));
        }
        return buffer;
    }

    /** A transport over sockets drains it, and any other may read it. */
    private static final class EncodingStream extends InputStream implements Drainable, KnownLength {
        /** Null once it was drained, or reading has begun. */
        private @Nullable WireMessage message;

        private @Nullable ByteArrayInputStream rest;

        EncodingStream(WireMessage message) {
            this.message = message;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            WireMessage whole = message;
            if (whole == null) {
                return (int) rest().transferTo(target);
            }
            message = null;
            if (whole.size() > WHOLE_BYTES) {
                whole.writeTo(target);
            } else {
                byte[] buffer = buffer(whole.size());
                whole.writeTo(buffer);
                target.write(buffer, 0, whole.size());
            }
            return whole.size();
        }

        @Override
        public int available() {
            return message == null ? rest().available() : message.size();
        }

        @Override
        public int read() {
            return rest().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return rest().read(into, offset, length);
        }

        private ByteArrayInputStream rest() {
            if (rest == null) {
                rest = new ByteArrayInputStream(message == null ? new byte[0] : message.toByteArray());
                message = null;
            }
            return rest;
        }
    }
}
