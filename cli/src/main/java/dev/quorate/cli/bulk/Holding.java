package dev.quorate.cli.bulk;

/** What a key holds, compared with its row. The items of a set count as its values, and the number of a counter as one value. */
enum Holding {
    NOTHING,
    /** The row's values, each with the row's expiry. */
    EQUAL,
    /** The same, but a value is stored twice, which is a conflict to its readers. */
    DOUBLED,
    /** Some of the row's values, each with the row's expiry. An interrupted write leaves that. */
    PART,
    /** A value that the row lacks, or one with another expiry. */
    OTHER
}
