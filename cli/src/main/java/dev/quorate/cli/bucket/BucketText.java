package dev.quorate.cli.bucket;

import com.google.gson.JsonObject;
import com.google.protobuf.Duration;
import dev.quorate.cli.index.IndexText;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketSettings;
import java.util.List;
import java.util.Locale;

/** Buckets as a table and as JSON, with the words that the options take. */
final class BucketText {
    private BucketText() {}

    static Table table(List<Bucket> buckets) {
        Table table = new Table(
                        "NAME",
                        "ID",
                        "N",
                        "R",
                        "W",
                        "READS",
                        "WRITES",
                        "BLIND WRITES",
                        "READ REPAIR",
                        "TTL",
                        "MAXIMUM TTL",
                        "COMPRESSED",
                        "CHANGES",
                        "SEPARATOR",
                        "INDEXES",
                        "TYPE")
                .optional("COMPRESSED")
                .optional("CHANGES")
                .optional("SEPARATOR")
                .optional("INDEXES");
        for (Bucket bucket : buckets) {
            BucketSettings settings = bucket.getSettings();
            Separator separator = Separator.of(bucket.getSeparator());
            table.row(
                    bucket.getName(),
                    Integer.toUnsignedLong(bucket.getId()),
                    bucket.getN(),
                    settings.getR(),
                    settings.getW(),
                    word(settings.getReadMode(), "MODE_"),
                    word(settings.getWriteMode(), "MODE_"),
                    word(settings.getBlindWrites(), "BLIND_WRITES_"),
                    word(settings.getReadRepair(), "READ_REPAIR_"),
                    cell(settings.getExpireAfter()),
                    cell(bucket.getLongestLife()),
                    bucket.getCompressed() ? "yes" : "-",
                    cell(settings.getChanges()),
                    separator == null ? "-" : separator.cell(),
                    IndexText.cell(bucket),
                    TypeName.of(bucket.getType()) + (settings.getLocal() ? ", local" : ""));
        }
        return table;
    }

    static JsonObject json(Bucket bucket) {
        BucketSettings settings = bucket.getSettings();
        JsonObject json = new JsonObject();
        json.addProperty("name", bucket.getName());
        json.addProperty("id", Integer.toUnsignedLong(bucket.getId()));
        json.addProperty("n", bucket.getN());
        json.addProperty("r", settings.getR());
        json.addProperty("w", settings.getW());
        json.addProperty("readMode", word(settings.getReadMode(), "MODE_"));
        json.addProperty("writeMode", word(settings.getWriteMode(), "MODE_"));
        json.addProperty("blindWrites", word(settings.getBlindWrites(), "BLIND_WRITES_"));
        json.addProperty("readRepair", word(settings.getReadRepair(), "READ_REPAIR_"));
        if (settings.getExpireAfter().getSeconds() > 0) {
            json.addProperty("ttlSeconds", settings.getExpireAfter().getSeconds());
        }
        if (bucket.getLongestLife().getSeconds() > 0) {
            json.addProperty("longestLifeSeconds", bucket.getLongestLife().getSeconds());
        }
        if (settings.getChanges().getSeconds() > 0) {
            json.addProperty("changesSeconds", settings.getChanges().getSeconds());
        }
        json.addProperty("compressed", bucket.getCompressed());
        json.addProperty("type", TypeName.of(bucket.getType()).name());
        Separator separator = Separator.of(bucket.getSeparator());
        if (separator != null) {
            json.addProperty("separator", separator.toString());
        }
        if (bucket.getIndexesCount() > 0) {
            json.add("indexes", IndexText.json(bucket));
        }
        if (settings.getLocal()) {
            json.addProperty("local", true);
        }
        return json;
    }

    private static String cell(Duration lifetime) {
        return lifetime.getSeconds() == 0 ? "-" : Lifetimes.text(lifetime);
    }

    /** The name in the API, without its prefix. */
    private static String word(Enum<?> value, String prefix) {
        return value.name().replace(prefix, "").replace('_', '-').toLowerCase(Locale.ROOT);
    }
}
