package dev.quorate.server.storage.migration;

import dev.quorate.core.ring.Feature;
import dev.quorate.server.log.LogFiles;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.MigrationListener;
import dev.quorate.server.storage.MigrationRefusedException;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.DataFileReader;
import dev.quorate.server.storage.lmdb.Fact;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a data directory needs a migration and may have it, and then has it carried out. For one thread, which holds the directory's lock. */
public final class Migration {
    private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

    /** The last release that runs the levels below {@link Feature#OLDEST_LEVEL}. */
    private static final String PREVIOUS_RELEASE = "1.4.0";

    private final StorageConfig config;
    private final Path directory;
    private final LogFiles log;
    private final RunDisk disk;

    public Migration(StorageConfig config, LogFiles log, RunDisk disk) {
        this.config = config;
        this.directory = config.directory();
        this.log = log;
        this.disk = disk;
    }

    /** Afterwards, all flushed records are in runs, and the format is at least the oldest level. A new directory and an unknown format stay as they are. */
    public void runIfNeeded(MigrationListener listener) throws IOException {
        Path file = LmdbFile.in(directory);
        if (LmdbFile.isAbsentOrEmpty(file)) {
            return;
        }
        try (DataFileReader stored = new DataFileReader(file)) {
            int format = Fact.formatIn(stored.facts());
            if (format < 1 || format > Feature.LATEST_LEVEL || Fact.START_ID.in(stored.facts()) == 0) {
                return;
            }
            int level = format == Feature.LATEST_LEVEL ? format : new DirectoryLevel(directory, stored, log).find();
            if (Math.min(level, format) >= Feature.OLDEST_LEVEL && !stored.holdsRecords()) {
                return;
            }
            // Damage must not pass for an older level.
            boolean sound = stored.check(false).isEmpty();
            int wanted = wantedFormat(format, level);
            listener.begins();
            LOG.info("migrating {} from storage format {} to {}", directory, format, wanted);
            long beganNanos = System.nanoTime();
            FormatChange change = new FormatChange(config, stored, disk);
            if (sound && !stored.holdsRecords()) {
                change.inPlace(wanted);
            } else {
                change.byCopy(wanted);
            }
            LOG.info(
                    "migrated {} to storage format {} in {} s",
                    directory,
                    wanted,
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos));
        }
    }

    /** A node at the oldest level stays among its peers and can roll back. Below it, the latest format keeps earlier releases away (rules.md U3). */
    private int wantedFormat(int format, int level) throws MigrationRefusedException {
        if (level >= Feature.OLDEST_LEVEL) {
            return Math.max(format, Feature.OLDEST_LEVEL);
        }
        if (config.migrateTo() == Feature.LATEST_LEVEL) {
            return Feature.LATEST_LEVEL;
        }
        throw new MigrationRefusedException(directory + " has level " + level + ", and this release runs from level "
                + Feature.OLDEST_LEVEL + " on. Nothing was changed.\nNext: install " + PREVIOUS_RELEASE
                + " on this node, and run 'kvctl cluster upgrade' when all nodes have it.\nOr stop all nodes of earlier"
                + " releases, and start this one with storage.migrateTo: " + Feature.LATEST_LEVEL
                + ". That cannot be undone.");
    }
}
