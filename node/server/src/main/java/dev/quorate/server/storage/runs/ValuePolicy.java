package dev.quorate.server.storage.runs;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decides from sizes alone which consecutive value files to rewrite as one, without their dead records. */
final class ValuePolicy {
    /** Beyond this, neighbours of similar size are joined. */
    static final int USUAL_FILES = 256;
    /** Beyond this, any neighbours are joined, and before all other work. */
    static final int HURRIED_FILES = 512;
    /** With this many, a flush adds no further file. */
    static final int MOST_FILES = 1024;

    private static final int JOINED_FILES = 8;
    private static final int LARGEST_MERGE_PART = 32;
    private static final long LEAST_FILE_BYTES = 256 << 10;
    /** Such a file costs next to nothing to rewrite. */
    private static final double NEARLY_DEAD = 0.9;
    /** A neighbour is taken along if its dead share is at least this part of the deadest file's. */
    private static final double SIMILAR = 0.75;

    private final RunRange values;
    private final List<Run> files;
    private final double[] dead;
    private final long tableBytes;

    /** @param dead for each file, the share of its bytes that no read can reach any more */
    ValuePolicy(RunRange values, double[] dead, long tableBytes) {
        this.values = values;
        this.files = values.runs();
        this.dead = dead;
        this.tableBytes = tableBytes;
    }

    /** @param stalePart files are rewritten, the deadest first, while all dead bytes exceed this part of the live ones */
    @Nullable
    Merge due(int stalePart) {
        if (files.size() > HURRIED_FILES) {
            // Garbage must not keep the number of files growing.
            return smallestNeighbours();
        }
        int deadest = deadest(file -> true);
        if (deadest >= 0 && (dead[deadest] >= NEARLY_DEAD || deadShare() * (stalePart + 1) >= 1)) {
            return around(deadest);
        }
        return smallestNeighbours();
    }

    double deadShare() {
        return files.isEmpty() ? 0 : 1 - liveBytes(0, files.size()) / values.bytes();
    }

    /** Rewrites the deadest of the files with these ids; null if none of them exists. */
    @Nullable
    Merge around(Set<Long> ids) {
        int deadest = deadest(file -> ids.contains(file.info().id()));
        return deadest < 0 ? null : around(deadest);
    }

    private int deadest(Predicate<Run> eligible) {
        int deadest = -1;
        for (int file = 0; file < dead.length; file++) {
            if (eligible.test(files.get(file)) && (deadest < 0 || dead[file] >= dead[deadest])) {
                deadest = file;
            }
        }
        return deadest;
    }

    /** The output is no larger than that file or a memory table, so the spare room of a full disk is enough. */
    private Merge around(int file) {
        long most = Math.max(tableBytes, files.get(file).info().bytes());
        int from = file;
        int to = file + 1;
        while (to < files.size()
                && to - from < JOINED_FILES
                && dead[to] >= SIMILAR * dead[file]
                && liveBytes(from, to + 1) <= most) {
            to++;
        }
        while (from > 0
                && to - from < JOINED_FILES
                && dead[from - 1] >= SIMILAR * dead[file]
                && liveBytes(from - 1, to) <= most) {
            from--;
        }
        return new Merge(values, files.subList(from, to), false);
    }

    private @Nullable Merge smallestNeighbours() {
        if (files.size() <= USUAL_FILES) {
            return smallestNeighbours(Math.max(LEAST_FILE_BYTES, tableBytes / 2), 1);
        }
        // Without the demand for similar sizes, one large file would be rewritten again and again with a few new ones.
        Merge similar = smallestNeighbours(values.bytes() / LARGEST_MERGE_PART, 1.5 / JOINED_FILES);
        return similar == null && files.size() > HURRIED_FILES ? smallestNeighbours(Long.MAX_VALUE, 1) : similar;
    }

    /** @param mostShare of one file in the live bytes of them all */
    private @Nullable Merge smallestNeighbours(long mostBytes, double mostShare) {
        int best = -1;
        double least = (double) mostBytes;
        // From the oldest on, so that the small files stay together at the newest end.
        for (int from = files.size() - JOINED_FILES; from >= 0; from--) {
            double bytes = liveBytes(from, from + JOINED_FILES);
            if (bytes < least
                    && IntStream.range(from, from + JOINED_FILES)
                            .allMatch(file -> liveBytes(file, file + 1) <= mostShare * bytes)) {
                least = bytes;
                best = from;
            }
        }
        return best < 0 ? null : new Merge(values, files.subList(best, best + JOINED_FILES), false);
    }

    private double liveBytes(int from, int to) {
        double bytes = 0;
        for (int file = from; file < to; file++) {
            bytes += (1 - dead[file]) * files.get(file).info().bytes();
        }
        return bytes;
    }
}
