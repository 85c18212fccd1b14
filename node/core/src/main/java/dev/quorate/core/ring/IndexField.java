package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.regex.Pattern;

/**
 * A field of the JSON values of a bucket.
 *
 * @param path a JSON Pointer (RFC 6901) to something inside the value, such as {@code /address/city}
 */
public record IndexField(String path, FieldType type) {
    public static final int MAX_PATH_BYTES = 512;

    private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

    public IndexField {
        Check.argument(
                path.startsWith("/") && !BAD_ESCAPE.matcher(path).find(),
                "the field '%s' is no JSON Pointer; write it as in /address/city, with ~0 for ~ and ~1 for / in a name",
                path);
        int bytes = Bytes.utf8(path).length();
        Check.argument(
                bytes <= MAX_PATH_BYTES, "the path of a field has at most %d bytes, not %d", MAX_PATH_BYTES, bytes);
    }

    @Override
    public String toString() {
        return path + ":" + type.text();
    }
}
