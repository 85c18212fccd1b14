package dev.quorate.server.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import dev.quorate.core.version.MalformedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Random encodings of a schema's messages, as any library or none may write them, and the means to compare a decoder with the generated classes. */
public final class Encodings {
    /** The outcome of decoding bytes that are not protobuf. */
    public static final String INVALID = "not protobuf";

    private static final long[] NUMBERS = {0, 1, 1, 1, 2, 2, 3, 4, 127, 128, 1L << 31, 1L << 32, Long.MAX_VALUE, -1};
    private static final List<String> STRINGS = List.of("", "a", "a", "b", "carts", "größe");

    private final Random random;
    private final Function<FieldDescriptor, byte[]> contents;
    private final Set<String> rare;

    /**
     * @param contents gives the value of a field of bytes, or null for random ones
     * @param rare names of fields that should seldom occur, and never twice
     */
    public Encodings(Random random, Function<FieldDescriptor, byte[]> contents, Set<String> rare) {
        this.random = random;
        this.contents = contents;
        this.rare = rare;
    }

    /** Has fields in any order, twice, unknown or of a wrong type. A quarter is also cut, damaged or garbage. */
    public byte[] any(Descriptor type) {
        byte[] bytes = message(type, false);
        switch (bytes.length == 0 ? -1 : random.nextInt(12)) {
            case 0 -> bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
            case 1 -> bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            case 2 -> bytes = anyBytes();
            default -> {}
        }
        return bytes;
    }

    /** @param withinRare whether the generated parser reads it, which differs from {@link #specified} if a member of a oneof occurs twice */
    private byte[] message(Descriptor type, boolean withinRare) {
        List<FieldDescriptor> fields = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            boolean isRare = rare.contains(field.getName());
            int odds = field.getRealContainingOneof() == null ? 1 : 2;
            if (random.nextInt(isRare ? 60 : odds) == 0 && random.nextInt(6) > 0) {
                boolean once = isRare || (withinRare && field.getRealContainingOneof() != null);
                fields.addAll(Collections.nCopies(!once && random.nextInt(5) == 0 ? 2 : 1, field));
            }
        }
        Collections.shuffle(fields, random);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
        try {
            for (FieldDescriptor field : fields) {
                write(out, field, withinRare || rare.contains(field.getName()));
                if (random.nextInt(10) == 0) {
                    unknown(out, field);
                }
            }
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private void write(CodedOutputStream out, FieldDescriptor field, boolean withinRare) throws IOException {
        int number = field.getNumber();
        switch (field.getType()) {
            case MESSAGE -> out.writeByteArray(number, message(field.getMessageType(), withinRare));
            case BYTES ->
                out.writeByteArray(number, Objects.requireNonNullElseGet(contents.apply(field), this::anyBytes));
            case STRING ->
                out.writeByteArray(
                        number,
                        random.nextInt(200) == 0
                                ? new byte[] {'a', (byte) 0xc3}
                                : STRINGS.get(random.nextInt(STRINGS.size())).getBytes(StandardCharsets.UTF_8));
            case FIXED64, SFIXED64 -> out.writeFixed64(number, anyNumber());
            case FIXED32 -> out.writeFixed32(number, (int) anyNumber());
            case ENUM ->
                out.writeUInt64(
                        number,
                        random.nextInt(10) == 0
                                ? anyNumber()
                                : random.nextInt(field.getEnumType().getValues().size()));
            default -> out.writeUInt64(number, anyNumber());
        }
    }

    private void unknown(CodedOutputStream out, FieldDescriptor known) throws IOException {
        switch (random.nextInt(5)) {
            case 0 -> out.writeUInt64(900, anyNumber());
            case 1 -> out.writeFixed64(901, anyNumber());
            case 2 -> out.writeByteArray((1 << 29) - 1, anyBytes());
            case 3 -> out.writeFixed32(known.getNumber(), 7);
            default -> {
                out.writeTag(known.getNumber(), WireFormat.WIRETYPE_START_GROUP);
                out.writeUInt64(1, anyNumber());
                out.writeTag(known.getNumber(), WireFormat.WIRETYPE_END_GROUP);
            }
        }
    }

    private long anyNumber() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    private byte[] anyBytes() {
        byte[] bytes = new byte[random.nextInt(12)];
        random.nextBytes(bytes);
        return bytes;
    }

    /**
     * Parses as the specification of protobuf says. The generated parser alone differs in one point: it merges a member of a oneof into an earlier
     * occurrence even if another member came between them.
     */
    public static <M extends Message> M specified(M type, byte[] bytes) throws InvalidProtocolBufferException {
        @SuppressWarnings("unchecked")
        Parser<M> parser = (Parser<M>) type.getParserForType();
        var unused = parser.parseFrom(bytes);
        return parser.parseFrom(
                DynamicMessage.parseFrom(type.getDescriptorForType(), bytes).toByteArray());
    }

    /** The value, {@link #INVALID}, or the exception by which a check refuses it, as text. */
    public static Object outcome(Callable<?> decoding) {
        try {
            return decoding.call();
        } catch (InvalidProtocolBufferException invalid) {
            return INVALID;
        } catch (IllegalArgumentException | MalformedException refused) {
            return refused.toString();
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    public static <T> T decode(byte[] bytes, FieldReader.Decoder<T> decoder) throws InvalidProtocolBufferException {
        return FieldReader.decode(bytes, bytes.length, decoder);
    }

    /** As the receiver of a generated message gets it. */
    public static <T> T received(MessageLite message, FieldReader.Decoder<T> decoder) {
        try {
            return decode(message.toByteArray(), decoder);
        } catch (InvalidProtocolBufferException invalid) {
            throw new AssertionError(invalid);
        }
    }

    /** As a receiver with the generated classes gets it. */
    public static <T> T parsed(WireMessage message, Parser<T> parser) {
        try {
            return parser.parseFrom(message.toByteArray());
        } catch (InvalidProtocolBufferException invalid) {
            throw new AssertionError(invalid);
        }
    }

    /** Fails when a field is added to a message that has its own code, which would skip it or never send it. */
    public static void assertHasOnly(Descriptor type, String names) {
        assertHasOnly(type, type.getFields(), names);
    }

    public static void assertHasOnly(Descriptor type, List<FieldDescriptor> fields, String names) {
        assertThat(fields.stream().map(FieldDescriptor::getName).collect(Collectors.joining(" ")))
                .as(
                        "the fields of %s: add a new one to the class that reads or writes it, to the conversion of the law test, and here",
                        type.getName())
                .isEqualTo(names);
    }
}
