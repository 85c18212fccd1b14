package dev.quorate.benchmarks.features;

import java.util.Optional;

/** A row of {@code bench ranges}, named as on the command line. */
enum RangeCase {
    page("page of " + RangeTrial.PAGE_KEYS),
    deleted("page behind %d deleted keys"),
    fresh("step of a fresh queue"),
    queue("queue step behind %d deleted keys"),
    query("query of %d keys"),
    count("count of %d keys"),
    scan("scan of " + RangeTrial.SMALL_BUCKET_KEYS + " keys beside %d"),
    event("from a put to its event"),
    idle("second of an idle watch");

    private final String title;

    RangeCase(String title) {
        this.title = title;
    }

    String title(int keys) {
        return title.replace("%d", Integer.toString(keys));
    }

    /** The case on the same store whose processor time shows whether this one is cheap. */
    Optional<RangeCase> base() {
        return switch (this) {
            case deleted, scan, idle -> Optional.of(page);
            case queue -> Optional.of(fresh);
            case count -> Optional.of(query);
            case page, fresh, query, event -> Optional.empty();
        };
    }
}
