package dev.quorate.cli.rows;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The formats of files, named as on the command line. */
public enum Format {
    jsonl,
    csv,
    tsv,
    dynamodb;

    /** Null if the name does not tell. */
    public static @Nullable Format ofFile(String name) {
        String plain = name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        return switch (plain.substring(Math.max(0, plain.lastIndexOf('.')))) {
            case ".jsonl", ".ndjson", ".json" -> jsonl;
            case ".csv" -> csv;
            case ".tsv", ".tab" -> tsv;
            default -> null;
        };
    }
}
