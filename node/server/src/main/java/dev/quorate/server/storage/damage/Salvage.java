package dev.quorate.server.storage.damage;

import dev.quorate.files.DurableFiles;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns files that cannot be read into files with zeros in those places, if an operator has asked for that (rules.md R10). The checksums reject the zeros,
 * so the node repairs or reports them like any other damage. For one thread and one start.
 */
public final class Salvage {
    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

    private final boolean wanted;
    private final List<RunInfo> damagedRuns = new ArrayList<>();

    public Salvage(boolean wanted) {
        this.wanted = wanted;
    }

    public boolean isWanted() {
        return wanted;
    }

    /** Call before the run is opened. */
    void makeReadable(Path file, RunInfo run) throws IOException {
        if (wanted) {
            Path folder = DataDirectory.create(Objects.requireNonNull(file.getParent()));
            if (makeReadable(file, run.fileBytes())) {
                DurableFiles.sync(folder);
                damagedRuns.add(run);
            }
        }
    }

    /** Returns whether anything was replaced. */
    public boolean makeReadable(Path file, long length) throws IOException {
        long replaced = UnreadablePages.replaceByZeros(file, length);
        if (replaced > 0) {
            LOG.warn("{} is damaged: the node has given up {} bytes that were missing or unreadable", file, replaced);
        }
        return replaced > 0;
    }

    public List<RunInfo> damagedRuns() {
        return damagedRuns;
    }

    public boolean hasDamagedValueFile() {
        return damagedRuns.stream().anyMatch(run -> run.range().equals(RangeId.VALUES));
    }
}
