package dev.quorate.server.storage.snapshot;

import dev.quorate.server.storage.runs.RunCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Verifies the files of a part, and writes nothing. Each finding names its file. */
public final class PartCheck {
    private PartCheck() {}

    /** What is wrong with the copy of the tables, without which the part is of no use; null if it is sound. */
    public static @Nullable String ofTables(Path folder, PartFiles.CopiedTables tables, LongConsumer checked) {
        Path file = folder.resolve(tables.path());
        try {
            String problem = ofSize(file, tables.bytes());
            return problem != null || PartFiles.crc32c(file, checked) == tables.crc32c()
                    ? problem
                    : file + " is damaged: it does not match its checksum";
        } catch (IOException unreadable) {
            return unreadable(file, unreadable);
        }
    }

    /**
     * What is wrong with the runs. It reads them, with all processors, only if none is missing or truncated.
     *
     * @param checked receives further bytes, from any thread
     */
    public static List<String> ofRuns(Path folder, List<PartFiles.LinkedRun> runs, LongConsumer checked) {
        List<String> findings = new ArrayList<>();
        for (PartFiles.LinkedRun run : runs) {
            Path file = folder.resolve(run.path());
            try {
                String problem = ofSize(file, run.bytes());
                if (problem != null) {
                    findings.add(problem);
                }
            } catch (IOException unreadable) {
                findings.add(unreadable(file, unreadable));
            }
        }
        if (!findings.isEmpty()) {
            return findings;
        }
        return runs.parallelStream()
                .<@Nullable String>map(run -> ofContent(folder.resolve(run.path()), run, checked))
                .filter(Objects::nonNull)
                .sorted(Comparator.naturalOrder())
                .toList();
    }

    private static @Nullable String ofSize(Path file, long bytes) throws IOException {
        if (Files.notExists(file)) {
            return file + " is missing";
        }
        long found = Files.size(file);
        return found == bytes
                ? null
                : file + (found < bytes ? " is truncated" : " is too long") + ": it has " + found + " bytes, not "
                        + bytes;
    }

    private static @Nullable String ofContent(Path file, PartFiles.LinkedRun run, LongConsumer checked) {
        try {
            String damage = RunCheck.damageOf(file, run.bytes(), run.id(), run.entries(), checked);
            return damage == null ? null : file + " is damaged: " + damage;
        } catch (IOException unreadable) {
            return unreadable(file, unreadable);
        }
    }

    private static String unreadable(Path file, IOException failure) {
        return file + " cannot be read: " + failure.getClass().getSimpleName() + ": " + failure.getMessage();
    }
}
