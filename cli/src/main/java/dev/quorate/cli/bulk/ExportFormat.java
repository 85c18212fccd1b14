package dev.quorate.cli.bulk;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.rows.Format;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.apache.commons.csv.CSVFormat;
import org.jspecify.annotations.Nullable;

/** Writes keys so that an import reads them back unchanged, unless formulas are escaped. Equal data gives equal rows: they have no versions, and their values are sorted. */
final class ExportFormat {
    private final Writer out;
    private final Formulas formulas;
    /** Null for JSON Lines. */
    private final @Nullable CSVFormat table;

    ExportFormat(Format format, Writer out, Formulas formulas) throws IOException {
        this.out = out;
        this.formulas = formulas;
        table = format == Format.jsonl
                ? null
                : CSVFormat.RFC4180
                        .builder()
                        .setDelimiter(format == Format.tsv ? '\t' : ',')
                        .setRecordSeparator('\n')
                        .get();
        if (table != null) {
            table.printRecord(out, "key", "value", "expires");
        }
    }

    /** Returns why the key is missing or incomplete in the output, or null. */
    @Nullable
    String write(BulkBucket bucket, ScanResponse.Entry entry) throws IOException {
        // The nodes have left out what has expired, so this machine's clock has no say.
        List<Sibling> values = new ArrayList<>(
                Comparison.living(entry.getSiblingsList(), Instant.EPOCH).values());
        values.sort(Comparator.comparing(Sibling::getValue, ByteString.unsignedLexicographicalComparator()));
        boolean single = values.size() == 1 && bucket.type() != TypeName.set && !entry.getPartial();
        if (table == null) {
            writeJson(bucket, entry, values, single);
            return entry.getPartial()
                    ? "only the siblings that fit into one answer were exported; merge them with 'kvctl key resolve'"
                    : null;
        }
        if (!single
                || !entry.getKey().isValidUtf8()
                || !values.get(0).getValue().isValidUtf8()) {
            return "a table cannot hold " + (single ? "bytes that are not UTF-8" : "siblings or sets")
                    + "; use --format jsonl";
        }
        table.printRecord(
                out,
                formulas.cell(entry.getKey().toStringUtf8()),
                formulas.cell(values.get(0).getValue().toStringUtf8()),
                expiry(values.get(0)));
        return null;
    }

    private void writeJson(BulkBucket bucket, ScanResponse.Entry entry, List<Sibling> values, boolean single)
            throws IOException {
        JsonObject json = new Key(entry.getKey()).json(bucket.name());
        if (single) {
            withValue(json, values.get(0));
        } else {
            json.add("siblings", Json.array(values, value -> withValue(new JsonObject(), value)));
        }
        if (bucket.type() != TypeName.siblings) {
            json.addProperty("bucketType", bucket.type().name());
        }
        if (entry.getPartial()) {
            json.addProperty("partial", true);
        }
        out.append(json.toString()).append('\n');
    }

    private static JsonObject withValue(JsonObject json, Sibling sibling) {
        ByteString value = sibling.getValue();
        String text = value.toStringUtf8();
        // Other control characters take six each in JSON, which could exceed the limit for a row.
        if (value.isValidUtf8() && text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t')) {
            json.addProperty("value", text);
        } else {
            json.addProperty("valueBase64", Base64.getEncoder().encodeToString(value.toByteArray()));
        }
        if (sibling.hasExpireTime()) {
            json.addProperty("expires", expiry(sibling));
        }
        return json;
    }

    private static String expiry(Sibling sibling) {
        Timestamp end = sibling.getExpireTime();
        return sibling.hasExpireTime()
                ? Instant.ofEpochSecond(end.getSeconds(), end.getNanos()).toString()
                : "";
    }
}
