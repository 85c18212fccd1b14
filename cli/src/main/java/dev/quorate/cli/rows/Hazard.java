package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import java.util.Locale;

/** A sign that an import would misread its input, or leave data out. It stops the import, unless the user has named it with {@code --accept}. */
public enum Hazard {
    /** A column or field would not be stored, and the user has not named the one with the value. */
    UNUSED_COLUMNS,
    /** A line above the header looks like a row, or a row like another header. */
    UNCLEAR_HEADER,
    /** A key looks like a sum, a rounded number or the beginning of another file, or has spaces around it. */
    ODD_KEYS,
    /** The SDKs would escape a character of the partition key. */
    UNESCAPED_KEYS,
    /** Items of DynamoDB get the same key. */
    SAME_KEYS,
    /** A name differs in its letter case from the wanted one. */
    LETTER_CASE,
    /** Carriage returns at the ends of rows may be data or layout. */
    CARRIAGE_RETURNS,
    /** A cell in quotation marks may have swallowed rows. */
    QUOTED_ROWS,
    /** Rows that may be single items would each replace a whole set. */
    WHOLE_SETS,
    /** The bucket's default or maximum TTL ends values earlier than their rows say. */
    SHORTER_TTL,
    /** Only some of the files of an export, or one node of a Redis Cluster, would be read. */
    PARTIAL_SOURCE,
    /** Redis has keys of a type that the bucket cannot take. */
    OTHER_TYPES;

    /**
     * Returns only if the user accepts this hazard.
     *
     * @param cure what avoids it; empty if nothing does
     */
    public void stop(RowSink sink, Row.Origin origin, String problem, String cure) {
        if (!sink.accepts(this)) {
            throw CommandFailure.usage(
                    origin + ": " + problem,
                    (cure.isEmpty() ? "" : cure + "; or, ") + "if that is intended, add --accept " + this);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
