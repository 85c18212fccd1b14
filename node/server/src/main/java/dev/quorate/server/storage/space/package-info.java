/**
 * Disk space: when puts are refused for lack of it, the reserve for deletes, and the compactions that return it.
 *
 * <p>{@code SpaceKeeper} estimates how much of the stored data is live. To return the rest, it gives the ranges of a
 * {@code CompactionPass} to the {@code Merger} of the runs. On a full disk, {@code Headroom} refuses puts, and the
 * {@code SpareFile} is released so that deletes can still be flushed and merged (docs/internals/space.md). In core,
 * {@code WaitingSurvey} tells an operator which records a compaction cannot free yet.
 */
@NullMarked
package dev.quorate.server.storage.space;

import org.jspecify.annotations.NullMarked;
