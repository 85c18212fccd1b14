package dev.quorate.cli.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A part of a JSON document. Kubernetes leaves out what is empty or zero, so a missing part reads as that. */
record Fields(JsonElement json) {
    Fields at(String... path) {
        JsonElement found = json;
        for (String name : path) {
            found = found instanceof JsonObject object && object.has(name) ? object.get(name) : JsonNull.INSTANCE;
        }
        return new Fields(found);
    }

    boolean has(String... path) {
        return !at(path).json.isJsonNull();
    }

    String text(String... path) {
        return has(path) ? at(path).json.getAsString() : "";
    }

    int number(String... path) {
        return has(path) ? at(path).json.getAsInt() : 0;
    }

    boolean isTrue(String... path) {
        return Boolean.parseBoolean(text(path));
    }

    Stream<Fields> each(String... path) {
        return has(path) ? at(path).json.getAsJsonArray().asList().stream().map(Fields::new) : Stream.empty();
    }

    List<String> texts(String... path) {
        return each(path).map(item -> item.text()).toList();
    }

    /** Reads a quantity such as 20Gi, 1.5T or 1e9. */
    long bytes(String... path) {
        Matcher quantity = Pattern.compile("(.*?)(?:([mkKMGTPE])(i?))?").matcher(text(path));
        if (text(path).isEmpty() || !quantity.matches()) {
            return 0;
        }
        BigDecimal number = new BigDecimal(quantity.group(1));
        String prefix = quantity.group(2);
        if (prefix != null) {
            BigDecimal base = BigDecimal.valueOf(quantity.group(3).isEmpty() ? 1000 : 1024);
            number = prefix.equals("m")
                    ? number.movePointLeft(3)
                    : number.multiply(base.pow("KMGTPE".indexOf(prefix.toUpperCase(Locale.ROOT)) + 1));
        }
        return number.longValue();
    }
}
