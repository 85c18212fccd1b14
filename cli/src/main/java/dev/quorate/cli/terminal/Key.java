package dev.quorate.cli.terminal;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.Base64;

/** A key, and how it is written for people and for programs. */
public record Key(ByteString bytes) {
    private static final int LONGEST = 2048;
    private static final ByteString DASH = ByteString.copyFromUtf8("-");

    /** For messages and tables: whole, unless it is longer than a key can be. */
    @Override
    public String toString() {
        if (bytes.size() > LONGEST) {
            return ValueText.cell(bytes);
        }
        return ValueText.printable(bytes) ? bytes.toStringUtf8() : base64() + " (base64)";
    }

    /** What a shell has to be given for this key. */
    public String argument() {
        if (!isPlainArgument()) {
            return "--key-as base64 " + base64();
        }
        return ShellWord.of(bytes.toStringUtf8());
    }

    /** Whether it can be typed as text, and is not taken for an option. */
    public boolean isPlainArgument() {
        return ValueText.printable(bytes) && !bytes.startsWith(DASH);
    }

    /** The beginning of each document about this key. A key that is not UTF-8 is in {@code keyBase64}. */
    public JsonObject json(String bucket) {
        JsonObject json = new JsonObject();
        json.addProperty("bucket", bucket);
        addTo(json, "key");
        return json;
    }

    /** Bytes that are not UTF-8 get {@code Base64} appended to the name of the field. */
    public void addTo(JsonObject json, String field) {
        if (bytes.isValidUtf8()) {
            json.addProperty(field, bytes.toStringUtf8());
        } else {
            json.addProperty(field + "Base64", base64());
        }
    }

    public String base64() {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
