package dev.quorate.fields;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads fields with Jackson's streaming parser. Neither it nor its readers keep state between calls, so threads may share them. */
public final class JsonFieldReader implements FieldReader {
    public JsonFieldReader() {}

    @Override
    public Fields readerOf(List<IndexField> fields) {
        PathTree paths = PathTree.of(fields);
        List<FieldValue> allMissing = Collections.nCopies(fields.size(), FieldValue.MISSING);
        return value -> {
            FieldValue[] found = new FieldValue[allMissing.size()];
            return JsonText.parse(value, parser -> paths.read(parser, found)) ? Arrays.asList(found) : allMissing;
        };
    }

    @Override
    public @Nullable Bytes encode(FieldType type, Bytes operand) {
        byte[] encoded = switch (type) {
            case TEXT, BYTES -> OrderedEncoding.bytes(operand.unsafeArray());
            case NUMBER -> OrderedEncoding.number(new String(operand.unsafeArray(), ISO_8859_1));
        };
        return encoded == null ? null : Bytes.owning(encoded);
    }

    @Override
    public Bytes encodePrefix(Bytes prefix) {
        return Bytes.owning(OrderedEncoding.prefix(prefix.unsafeArray()));
    }
}
