package dev.quorate.server.lmdb;

import dev.quorate.server.lmdb.StorageStats.ConversionProgress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Env;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether there is room for more data, as of the last look. Pages that LMDB's trees no longer use are room without any free disk, since the file
 * keeps them; so deletions make room, although the file never shrinks.
 *
 * <p>A shortage ends only when there is a little more room than it began with, or puts would be taken and refused by turns.
 */
final class Headroom {
    private static final Logger LOG = LoggerFactory.getLogger(Headroom.class);

    private static final int FULL_MAP_PERCENT = 90;
    private static final int ROOMY_MAP_PERCENT = 88;

    /** A shortage ends when the free space exceeds the reserve by this part of it. */
    private static final int MARGIN_PART = 32;

    private static final long FIRST_REMINDER_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long LONGEST_REMINDER_NANOS = TimeUnit.HOURS.toNanos(6);

    private final DiskSpace disk;
    private final LmdbTables tables;
    private volatile @Nullable String shortage;
    private volatile @Nullable Exception refusedBecause;
    private volatile @Nullable Exception logBlockedBecause;
    private volatile Supplier<@Nullable ConversionProgress> conversion = () -> null;

    // Guarded by this.
    private long reminderAfterNanos = FIRST_REMINDER_NANOS;
    private long saidAtNanos;

    Headroom(DiskSpace disk, LmdbTables tables) {
        this.disk = disk;
        this.tables = tables;
    }

    /** Why values from clients are refused, with numbers and the next step; null while they are taken. From any thread, cheap. */
    @Nullable
    String shortage() {
        return shortage;
    }

    /** The flusher found no room for a transaction, although the disk reports some; or, with null, it has room again. */
    void refused(@Nullable Exception failure) {
        boolean changed = (refusedBecause == null) != (failure == null);
        refusedBecause = failure;
        if (changed) {
            look();
        }
    }

    /** Whether LMDB has only the space that was set aside for deletions. From any thread, cheap. */
    boolean isUsedUp() {
        return refusedBecause != null;
    }

    /** Why the log has no free segment, or cannot write to it; null while it can. */
    void logBlocked(@Nullable Exception failure) {
        logBlockedBecause = failure;
    }

    /** From any thread, cheap. */
    boolean isLogBlocked() {
        return logBlockedBecause != null;
    }

    /** The bytes in LMDB at which puts would be refused. From any thread, cheap. */
    long limitBytes() {
        long byDisk = tables.usedBytes() + tables.reusableBytes() + disk.freeBytes() - disk.reserveBytes();
        return Math.max(tables.usedBytes(), Math.min(byDisk, tables.mapBytes() / 100 * FULL_MAP_PERCENT));
    }

    /** Bytes that a merge may write. Merges may use the reserve, and exceed {@code storage.map} until they delete their inputs. */
    long roomForMerges() {
        return disk.freeBytes();
    }

    /** The supplier is called from any thread, and gives null while no conversion is under way. */
    void reportConversion(Supplier<@Nullable ConversionProgress> progress) {
        conversion = progress;
    }

    @Nullable
    ConversionProgress conversion() {
        return conversion.get();
    }

    /** Looks again and logs what changed. Not on the loop. */
    synchronized void look() {
        @Nullable String before = shortage;
        @Nullable String now = problem(before != null);
        shortage = now;
        long nanos = System.nanoTime();
        if (now == null) {
            if (before != null) {
                LOG.info("the disk has room again: puts are accepted");
            }
            reminderAfterNanos = FIRST_REMINDER_NANOS;
        } else if (before == null) {
            LOG.warn("{}", now);
            saidAtNanos = nanos;
        } else if (nanos - saidAtNanos >= reminderAfterNanos) {
            LOG.warn("still: {}", now);
            saidAtNanos = nanos;
            reminderAfterNanos = Math.min(2 * reminderAfterNanos, LONGEST_REMINDER_NANOS);
        }
    }

    private @Nullable String problem(boolean isShort) {
        @Nullable Exception logFailure = logBlockedBecause;
        if (logFailure != null) {
            // Deletes are refused too, so they cannot help.
            return unwritable(
                    "all writes",
                    logFailure,
                    "if space is missing, free or add some; if a quota is used up, raise it or free space");
        }
        @Nullable Exception failure = refusedBecause;
        long mapped = tables.mapBytes();
        boolean mapIsFull = tables.mapUsePercent() > (isShort ? ROOMY_MAP_PERCENT : FULL_MAP_PERCENT);
        if (mapIsFull || failure instanceof Env.MapFullException) {
            return "puts are refused: %d of the %d MiB of storage.map are in use. Next: delete keys, or enlarge storage.map and restart the node"
                    .formatted(mib(tables.usedBytes()), mib(mapped));
        }
        long free = disk.freeBytes() + tables.reusableBytes();
        long reserve = disk.reserveBytes();
        long needed = isShort ? reserve + reserve / MARGIN_PART : reserve;
        if (free < needed) {
            return "puts are refused: %s has room for %d MiB of data, and the last %d MiB (storage.reserve) are reserved for deletes. Next: free at least %d MiB there, add disk space, or delete keys"
                    .formatted(disk.directory(), mib(free), mib(reserve), mib(needed - free) + 1);
        }
        if (failure != null) {
            return unwritable("puts", failure, "if a quota is used up, raise it, free space or delete keys");
        }
        return null;
    }

    private String unwritable(String refused, Exception failure, String advice) {
        return "%s are refused: %s cannot be written, although %d MiB are free: %s. Next: %s; if no inodes are left (df -i), delete files; if the file system became read-only, check and mount it again, and restart the node"
                .formatted(refused, disk.directory(), mib(disk.freeBytes()), failure.getMessage(), advice);
    }

    private static long mib(long bytes) {
        return bytes >> 20;
    }
}
