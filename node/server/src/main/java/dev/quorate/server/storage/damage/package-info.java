/**
 * What a start does about damaged files: it checks {@code data.mdb}, repairs it, and salvages unreadable files if an
 * operator has asked for that.
 *
 * <p>Before LMDB opens the file, {@code DataFileCheck} compares it with its {@code TableSums}. {@code DataFileRepair}
 * drops a damaged table if it can be computed from the records, and each shard's {@code TableRebuild} fills it again
 * before the shard serves. {@code Salvage} gives up the unreadable parts of files (docs/internals/damage.md).
 *
 * <p>A damaged block of a sorted run takes another path, because a read finds it while the node serves.
 * {@code DamagedRuns} reports its span of hashes to core. There, each shard's {@code SpanErasure} stores that the slots
 * of the span must recover, and {@code DamageRepair} then has the span erased. Anti-entropy fills it again from the
 * other owners.
 */
@NullMarked
package dev.quorate.server.storage.damage;

import org.jspecify.annotations.NullMarked;
