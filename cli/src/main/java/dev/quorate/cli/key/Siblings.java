package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;

/** Concurrent values of one key, numbered from 1 in the order of their versions: the same numbers at every read. */
final class Siblings {
    /** The header of a column that is shown only if a value expires. */
    static final String EXPIRES = "EXPIRES";

    private Siblings() {}

    static List<Sibling> ordered(List<Sibling> siblings) {
        return siblings.stream()
                .sorted(Comparator.comparing(Sibling::getVersionId))
                .toList();
    }

    static Table table(List<Sibling> ordered) {
        Table table = new Table("#", "VALUE", "VERSION", "WRITTEN", EXPIRES).optional(EXPIRES);
        int number = 1;
        for (Sibling sibling : ordered) {
            table.row(number++, cell(sibling), version(sibling), text(sibling.getUpdateTime()), expires(sibling));
        }
        return table;
    }

    /** The number of a linearizable value, or else the id of its write. */
    static String version(Sibling sibling) {
        return sibling.getVersion() == 0 ? sibling.getVersionId() : Long.toString(sibling.getVersion());
    }

    /** The items of a set, each once, in the order of their bytes. */
    static List<String> itemLines(List<Sibling> items) {
        return items.stream()
                .map(Sibling::getValue)
                .distinct()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .map(ValueText::whole)
                .toList();
    }

    static String cell(Sibling sibling) {
        return sibling.hasValue() ? ValueText.cell(sibling.getValue()) : "(deleted)";
    }

    static String expires(Sibling sibling) {
        return sibling.hasExpireTime() ? text(sibling.getExpireTime()) : "-";
    }

    static JsonObject json(Sibling sibling) {
        JsonObject json = new JsonObject();
        json.addProperty("deleted", !sibling.hasValue());
        if (sibling.hasValue()) {
            ValueText.addTo(json, sibling.getValue());
        }
        json.addProperty("version", version(sibling));
        json.addProperty("written", text(sibling.getUpdateTime()));
        if (sibling.hasExpireTime()) {
            json.addProperty("expires", expires(sibling));
        }
        return json;
    }

    static String text(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos())
                .truncatedTo(ChronoUnit.MILLIS)
                .toString();
    }
}
