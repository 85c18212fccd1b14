package dev.quorate.core.link;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.MarkTable;
import dev.quorate.core.storage.MarkTable.Mark;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the marks of one link that are only on disk: those of a former process, and those for which memory had no room. Between two walks their
 * number is an estimate, since a write does not look for an earlier mark. Confined to the event loop.
 */
final class MarkWalk {
    private static final Duration BETWEEN_COUNTED_PAGES = Duration.ofMillis(20);

    private enum WalkKind {
        COUNT,
        LOAD
    }

    private static final class MarkCount {
        long keys;
        long oldestMillis = Mark.UNDATED;

        void add(Mark mark) {
            keys++;
            oldestMillis = Math.min(oldestMillis, mark.sinceMillis());
        }
    }

    private final NodeContext node;
    private final LinkConfig config;
    private final MarkTable table;
    private final Predicate<KeyHash> inMemory;
    private final Consumer<Mark> loader;
    private final Backoff loads;

    /** Null until the first count has ended. */
    private @Nullable MarkCount onDisk;

    private long countAtNanos;

    // Of the walk under way, if there is one.
    private @Nullable WalkKind kind;
    private @Nullable KeyHash position;
    private MarkCount passed = new MarkCount();
    private boolean reading;

    MarkWalk(LinkContext context, MarkTable table, Predicate<KeyHash> inMemory, Consumer<Mark> loader) {
        this.node = context.node();
        this.config = context.config();
        this.table = table;
        this.inMemory = inMemory;
        this.loader = loader;
        this.loads = new Backoff(node.clock(), config);
        this.countAtNanos = node.clock().nanos();
    }

    /** Whether no mark is only on disk. */
    boolean isDone() {
        return onDisk != null && onDisk.keys == 0;
    }

    long keys() {
        return (onDisk == null ? passed : onDisk).keys;
    }

    long oldestMillis() {
        return (onDisk == null ? passed : onDisk).oldestMillis;
    }

    void leftOnDisk(Mark mark) {
        // The walk under way may have passed its place.
        passed.add(mark);
        if (onDisk != null) {
            onDisk.add(mark);
        }
    }

    /** The next walk that loads need not wait. */
    void hurry() {
        loads.reset();
    }

    /** Corrects the estimate, if that is due. */
    void count() {
        if (!isDone() && kind != WalkKind.COUNT && !reading && node.clock().nanos() - countAtNanos >= 0) {
            begin(WalkKind.COUNT);
        }
    }

    /** Gives the next page to the loader, if there is one. */
    void load() {
        if (onDisk == null) {
            count();
        } else if (kind == WalkKind.LOAD && !reading) {
            readPage();
        } else if (kind == null && !isDone() && loads.isOver()) {
            begin(WalkKind.LOAD);
        }
    }

    private void begin(WalkKind next) {
        kind = next;
        position = null;
        passed = new MarkCount();
        readPage();
    }

    private void readPage() {
        reading = true;
        Watched.whenComplete(table.page(position), node.loop(), (page, failure) -> {
            reading = false;
            if (page == null) {
                kind = null;
                return;
            }
            page.marks().stream()
                    .filter(mark -> !inMemory.test(mark.hash()))
                    .toList()
                    .forEach(this::found);
            position = page.last();
            if (position == null) {
                end();
            } else if (kind == WalkKind.COUNT) {
                node.timers().after(BETWEEN_COUNTED_PAGES, this::readPage);
            }
        });
    }

    private void found(Mark mark) {
        if (kind == WalkKind.LOAD && onDisk != null) {
            // Only the end of the walk can tell that none is left.
            onDisk.keys = Math.max(1, onDisk.keys - 1);
            loader.accept(mark);
        } else {
            passed.add(mark);
        }
    }

    private void end() {
        onDisk = passed;
        passed = new MarkCount();
        if (kind == WalkKind.LOAD) {
            loads.begin();
        }
        if (isDone()) {
            loads.reset();
        }
        kind = null;
        countAtNanos = node.clock().nanos() + config.compareInterval().toNanos();
    }
}
