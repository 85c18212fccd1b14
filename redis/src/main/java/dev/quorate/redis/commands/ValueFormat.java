package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * How Redis values are stored in a bucket. A string is stored byte for byte, so that SDKs, backups and imports share it. The other types, and a string that begins
 * with the marker, are stored as the marker, a type byte and the content. Stored data depends on this format, so it may only gain types.
 */
public final class ValueFormat {
    /** No UTF-8 text contains its first or its last byte. */
    private static final byte[] MARKER = {(byte) 0xFF, 'Q', 'R', 'E', 'D', 'I', 'S', (byte) 0xFE};

    private static final byte STRING = 's';
    private static final byte HASH = 'h';
    private static final byte ZSET = 'z';
    private static final byte LIST = 'l';

    static final int HEADER_BYTES = MARKER.length + 1;

    public enum Type {
        NONE,
        STRING,
        HASH,
        ZSET,
        LIST,
        /** It has the marker, and a type byte that this release does not know. */
        UNKNOWN;

        /** As {@code TYPE} answers it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private ValueFormat() {}

    public static Bytes ofString(Bytes string) {
        return hasMarker(string)
                ? Bytes.wrap(header(STRING, string.length()).put(string.array()).array())
                : string;
    }

    /** Each name and each value follows its length, which has four bytes, big-endian. The fields keep the map's order. */
    @SuppressWarnings("ByteBufferBackingArray") // header() allocates it, with the exact size.
    public static Bytes ofHash(Map<Bytes, Bytes> fields) {
        int size = 0;
        for (Map.Entry<Bytes, Bytes> field : fields.entrySet()) {
            size = Math.addExact(size, fieldBytes(field.getKey(), field.getValue()));
        }
        ByteBuffer out = header(HASH, size);
        fields.forEach((name, value) -> {
            putPiece(out, name);
            putPiece(out, value);
        });
        return Bytes.wrap(out.array());
    }

    /**
     * Each member is its score, as the eight bytes of IEEE 754, big-endian, and then its name behind its length.
     *
     * @param members in their natural order, with distinct names
     */
    @SuppressWarnings("ByteBufferBackingArray") // As above.
    public static Bytes ofSortedSet(List<ScoredMember> members) {
        ByteBuffer out =
                header(ZSET, members.stream().mapToInt(ValueFormat::memberBytes).reduce(0, Math::addExact));
        members.forEach(member -> putPiece(out.putDouble(member.score()), member.name()));
        return Bytes.wrap(out.array());
    }

    /** From the head to the tail, each element behind its length. */
    @SuppressWarnings("ByteBufferBackingArray") // As above.
    public static Bytes ofList(List<Bytes> elements) {
        ByteBuffer out = header(
                LIST, elements.stream().mapToInt(ValueFormat::elementBytes).reduce(0, Math::addExact));
        elements.forEach(element -> putPiece(out, element));
        return Bytes.wrap(out.array());
    }

    public static Type typeOf(Bytes stored) {
        if (!hasMarker(stored)) {
            return Type.STRING;
        }
        return switch (stored.length() < HEADER_BYTES ? 0 : stored.array()[MARKER.length]) {
            case STRING -> Type.STRING;
            case HASH -> Type.HASH;
            case ZSET -> Type.ZSET;
            case LIST -> Type.LIST;
            default -> Type.UNKNOWN;
        };
    }

    /** @param stored of the type {@code STRING} */
    static Bytes string(Bytes stored) {
        return hasMarker(stored)
                ? Bytes.wrap(Arrays.copyOfRange(stored.array(), HEADER_BYTES, stored.length()))
                : stored;
    }

    /** @param stored of the type {@code HASH} */
    static Map<Bytes, Bytes> hash(Bytes stored) {
        ByteBuffer in = ByteBuffer.wrap(stored.array()).position(HEADER_BYTES);
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        do {
            if (fields.put(piece(in), piece(in)) != null) {
                throw unreadable();
            }
        } while (in.hasRemaining());
        return fields;
    }

    /** @param stored of the type {@code ZSET} */
    static List<ScoredMember> sortedSet(Bytes stored) {
        ByteBuffer in = ByteBuffer.wrap(stored.array()).position(HEADER_BYTES);
        List<ScoredMember> members = new ArrayList<>();
        do {
            double score = in.remaining() < Double.BYTES ? Double.NaN : in.getDouble();
            ScoredMember member = new ScoredMember(score, piece(in));
            boolean ascends =
                    members.isEmpty() || members.get(members.size() - 1).compareTo(member) < 0;
            if (Double.isNaN(score) || Double.compare(score, member.score()) != 0 || !ascends) {
                throw unreadable();
            }
            members.add(member);
        } while (in.hasRemaining());
        return members;
    }

    /** @param stored of the type {@code LIST} */
    static List<Bytes> list(Bytes stored) {
        ByteBuffer in = ByteBuffer.wrap(stored.array()).position(HEADER_BYTES);
        List<Bytes> elements = new ArrayList<>();
        do {
            elements.add(piece(in));
        } while (in.hasRemaining());
        return elements;
    }

    static int fieldBytes(Bytes name, Bytes value) {
        return elementBytes(name) + elementBytes(value);
    }

    static int memberBytes(ScoredMember member) {
        return Double.BYTES + elementBytes(member.name());
    }

    static int elementBytes(Bytes element) {
        return Integer.BYTES + element.length();
    }

    static Refusal unreadable() {
        return new Refusal(
                Refusal.Kind.FAILED,
                "a value in an unknown format",
                "the key's value has the gateway's marker, but no format that this release can read; nothing was written. Replace it with SET, or delete it");
    }

    private static void putPiece(ByteBuffer out, Bytes piece) {
        out.putInt(piece.length()).put(piece.array());
    }

    private static Bytes piece(ByteBuffer in) {
        int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw unreadable();
        }
        byte[] piece = new byte[length];
        in.get(piece);
        return Bytes.wrap(piece);
    }

    private static ByteBuffer header(byte type, int contentBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + contentBytes).put(MARKER).put(type);
    }

    private static boolean hasMarker(Bytes bytes) {
        return bytes.length() >= MARKER.length
                && Arrays.equals(bytes.array(), 0, MARKER.length, MARKER, 0, MARKER.length);
    }
}
