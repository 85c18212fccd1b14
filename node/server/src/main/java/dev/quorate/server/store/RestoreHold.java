package dev.quorate.server.store;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file by which a restoring node keeps the series of its snapshot from being pruned (rules.md B13). Its name has the time, so pruning needs only a
 * listing, and the file of a node that never returns stops counting. The methods block, and any thread may call them.
 */
public final class RestoreHold implements AutoCloseable {
    /** The time between two calls of {@link #renew}. */
    public static final Duration RENEWAL = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(RestoreHold.class);
    private static final Duration MAX_AGE = Duration.ofDays(1);
    private static final Pattern NAME = Pattern.compile("(\\d{1,12})\\..+\\.restoring");

    private final StoreSession store;
    private final StoredPlace place;
    private final String holder;
    private @Nullable String written;
    private boolean closed;

    /** @param holder differs between all nodes of all restores */
    public RestoreHold(StoreSession store, StoredPlace place, String holder) {
        this.store = store;
        this.place = place;
        this.holder = holder;
    }

    /** A time far ahead does not count either, or a wrong clock would keep the series for years. */
    static boolean isOn(FolderContents series, Instant now) {
        return series.files().keySet().stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> Instant.ofEpochSecond(Long.parseLong(name.group(1))))
                .anyMatch(time -> Duration.between(time, now).abs().compareTo(MAX_AGE) < 0);
    }

    /** Never fails, because a restore may have only the right to read. It writes nothing into the folder of a snapshot that is gone. */
    public synchronized void renew(Instant now) {
        String key = place.series() + "/" + now.getEpochSecond() + "." + holder + ".restoring";
        try {
            if (!closed && !key.equals(written) && place.isCompleteIn(store)) {
                store.write(key, new byte[0]);
                release();
                written = key;
            }
        } catch (StoreException failure) {
            LOG.warn(
                    "this node cannot keep snapshot {} from being pruned, and goes on: {}. Next: let it write to the store, or pause the nightly job",
                    place.name(),
                    failure.finding());
        }
    }

    private void release() {
        try {
            if (written != null) {
                store.delete(written);
            }
        } catch (StoreException failure) {
            LOG.info("{} stays, and counts for a day: {}", written, failure.finding());
        }
        written = null;
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
