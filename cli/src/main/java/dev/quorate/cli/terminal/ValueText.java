package dev.quorate.cli.terminal;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.HexFormat;

/** Values as text: for tables and JSON. */
public final class ValueText {
    private static final int LONGEST_CELL = 60;
    private static final int LONGEST_BINARY_CELL = 24;

    private static final String BASE64_MARK = " (base64)";

    private ValueText() {}

    /** All bytes, without tabs or line breaks: the text if it is printable, else base64 and a mark that no such text ends with. */
    public static String whole(ByteString value) {
        if (printable(value)) {
            String text = value.toStringUtf8();
            if (!text.endsWith(BASE64_MARK)) {
                return text;
            }
        }
        return Base64.getEncoder().encodeToString(value.toByteArray()) + BASE64_MARK;
    }

    /** One line for a table; long and binary values are cut short. */
    public static String cell(ByteString value) {
        if (value.isEmpty()) {
            return "(empty)";
        }
        if (printable(value)) {
            String text = value.toStringUtf8();
            int length = text.codePointCount(0, text.length());
            return length <= LONGEST_CELL
                    ? text
                    : text.substring(0, text.offsetByCodePoints(0, LONGEST_CELL - 1)) + "…";
        }
        byte[] shown =
                value.substring(0, Math.min(value.size(), LONGEST_BINARY_CELL)).toByteArray();
        return "0x" + HexFormat.of().formatHex(shown) + (value.size() > LONGEST_BINARY_CELL ? "…" : "") + " ("
                + value.size() + " bytes)";
    }

    /** Always adds base64, and also the text if the bytes are UTF-8. */
    public static void addTo(JsonObject json, ByteString value) {
        if (value.isValidUtf8()) {
            json.addProperty("value", value.toStringUtf8());
        }
        json.addProperty("valueBase64", Base64.getEncoder().encodeToString(value.toByteArray()));
    }

    static boolean printable(ByteString value) {
        return value.isValidUtf8() && value.toStringUtf8().codePoints().noneMatch(Character::isISOControl);
    }
}
