package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the run that replaces a damaged one: those of its sound blocks, and in each gap a deletion marker for each older record that the run may
 * have replaced or deleted (rules.md R7).
 *
 * <p>The run's filter spares nearly all other records. That matters, since the only block of a small run spans all hashes.
 */
final class ErasingCursor extends RunCursor {
    /** Older records that one read looks at. Merges cannot delete their inputs meanwhile. */
    private static final int PAGE_ENTRIES = 8192;

    private static final ByteBuffer NO_RECORD = ByteBuffer.allocate(0);

    private final RunFile run;
    private final RunReader reader;
    private final Pace pace;
    private final Deque<HashRange> gaps;
    private final Deque<HashRange> sound;
    private final Deque<KeyHash> markers = new ArrayDeque<>();
    private @Nullable RunCursor blocks;

    /** No merge may take the run meanwhile. What lies beneath it then stays the same, however it is merged (rules.md R3). */
    ErasingCursor(RunFile run, RunReader reader, Pace pace) {
        this.run = run;
        this.reader = reader;
        this.pace = pace;
        this.gaps =
                new ArrayDeque<>(run.gaps().within(run.info().range().hashes()).ranges());
        this.sound = new ArrayDeque<>(run.gaps().complement().ranges());
    }

    @Override
    public boolean next() {
        while (markers.isEmpty()) {
            if (blocks != null && blocks.next()) {
                set(blocks);
                return true;
            }
            close();
            if (gaps.isEmpty() && sound.isEmpty()) {
                return false;
            }
            if (sound.isEmpty()
                    || (!gaps.isEmpty()
                            && gaps.getFirst()
                                            .first()
                                            .compareTo(sound.getFirst().first())
                                    < 0)) {
                findMarkers(gaps.remove());
            } else {
                HashRange part = sound.remove();
                blocks = run.cursor(reader, part.first(), part.last());
            }
        }
        KeyHash hash = markers.remove();
        set(hash.high(), hash.low(), NO_RECORD, 0, MARKER);
        return true;
    }

    private void findMarkers(HashRange gap) {
        pace.step();
        RunRange root = reader.enter();
        try (RunCursor older = new RangesCursor(beneath(root), reader, gap.first(), gap.last())) {
            for (int looked = 0; older.next(); looked++) {
                if (looked == PAGE_ENTRIES) {
                    gaps.addFirst(new HashRange(older.hash(), gap.last()));
                    return;
                }
                if (!older.isMarker() && run.mayHold(older.high(), older.low())) {
                    markers.add(older.hash());
                }
            }
        } finally {
            reader.exit();
        }
    }

    /** The tree without the run and the newer ones that share its hashes. */
    private RunRange beneath(RunRange root) {
        List<Run> path = new ArrayList<>();
        long high = run.info().range().first().high();
        for (RunRange range = root; range != null; range = range.towards(high)) {
            path.addAll(range.runs());
        }
        return root.replaced(path.subList(0, path.indexOf(run) + 1), List.of());
    }

    @Override
    public void close() {
        if (blocks != null) {
            blocks.close();
            blocks = null;
        }
    }
}
