package dev.quorate.redis.commands;

/** A range of positions within a sorted set or list, which may be empty. */
record Ranks(int first, int endExclusive) {
    static final Ranks NONE = new Ranks(0, 0);

    /** As commands state it: with both ends included, and with negative numbers that count from the end. */
    static Ranks of(long start, long stop, int size) {
        long first = Math.max(0, start < 0 ? size + start : start);
        long last = Math.min(size - 1L, stop < 0 ? size + stop : stop);
        return first > last ? NONE : new Ranks((int) first, (int) last + 1);
    }

    int count() {
        return endExclusive - first;
    }
}
