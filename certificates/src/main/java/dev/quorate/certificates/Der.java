package dev.quorate.certificates;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** As much of ASN.1's distinguished encoding (X.690) as certificates and keys need. A value is its bytes: tag, length, content. */
final class Der {
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int OID = 0x06;
    static final int UTF8_STRING = 0x0c;
    static final int BMP_STRING = 0x1e;
    static final int SEQUENCE = 0x30;
    static final int SET = 0x31;
    /** Plus the number of the field. */
    static final int IMPLICIT = 0x80;

    static final int EXPLICIT = 0xa0;

    private static final int INTEGER = 0x02;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;

    private Der() {}

    static byte[] value(int tag, byte[]... contents) {
        int length = 0;
        for (byte[] content : contents) {
            length += content.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (i * Byte.SIZE));
            }
        }
        for (byte[] content : contents) {
            out.writeBytes(content);
        }
        return out.toByteArray();
    }

    static byte[] sequence(byte[]... parts) {
        return value(SEQUENCE, parts);
    }

    static byte[] integer(BigInteger number) {
        return value(INTEGER, number.toByteArray());
    }

    /** @param hex the content, already encoded */
    static byte[] oid(String hex) {
        return value(OID, HexFormat.of().parseHex(hex));
    }

    static byte[] yes() {
        return new byte[] {1, 1, (byte) 0xff};
    }

    static byte[] nothing() {
        return new byte[] {5, 0};
    }

    /** RFC 5280 asks for two digits of the year until 2049, and for four afterwards. */
    static byte[] time(Instant instant) {
        String text =
                DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).format(instant.atOffset(ZoneOffset.UTC));
        boolean early = text.compareTo("2050") < 0;
        return value(
                early ? UTC_TIME : GENERALIZED_TIME,
                text.substring(early ? 2 : 0).getBytes(StandardCharsets.US_ASCII));
    }

    static int tag(byte[] value) {
        return value[0] & 0xff;
    }

    /** @throws IllegalArgumentException if the value is cut off */
    static byte[] content(byte[] value) {
        int end = end(value, 0);
        return Arrays.copyOfRange(value, start(value, 0), end);
    }

    /**
     * The values in a sequence, a set or an explicit field.
     *
     * @throws IllegalArgumentException if one is cut off
     */
    static List<byte[]> parts(byte[] value) {
        byte[] content = content(value);
        List<byte[]> parts = new ArrayList<>();
        int at = 0;
        while (at < content.length) {
            int end = end(content, at);
            parts.add(Arrays.copyOfRange(content, at, end));
            at = end;
        }
        return parts;
    }

    private static int start(byte[] bytes, int at) {
        return at + 2 + (bytes[at + 1] < 0 ? bytes[at + 1] & 0x7f : 0);
    }

    private static int end(byte[] bytes, int at) {
        if (at + 2 > bytes.length || start(bytes, at) > Math.min(bytes.length, at + 5)) {
            throw new IllegalArgumentException("a length is damaged");
        }
        int start = start(bytes, at);
        int length = Math.max(0, bytes[at + 1]);
        for (int i = at + 2; i < start; i++) {
            length = length << Byte.SIZE | bytes[i] & 0xff;
        }
        if (length > bytes.length - start) {
            throw new IllegalArgumentException("its end is missing");
        }
        return start + length;
    }
}
