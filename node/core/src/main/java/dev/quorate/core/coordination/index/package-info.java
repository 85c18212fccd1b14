/**
 * Secondary indexes, which find the keys of a linearizable bucket by fields of their values. An index may have too many entries, but never too few, and
 * a query checks each against its key. docs/internals/indexes.md has the rules.
 *
 * <p>Take the key 17 with {@code {"city": "Oslo"}}, an index on the city, and a put of {@code {"city": "Bergen"}}:
 *
 * <ol>
 *   <li>The key's coordinator computes the next state in a {@code RequestBatch}, as for any put. Before it proposes that, it asks its {@link
 *       EntryChanges}. {@link EntryKeys} has the {@link FieldReader} read both values, and finds that the entry (Bergen, 17) is missing.
 *   <li>{@link EntryWriter} sends that entry to one of its owners, with the ballot of the proposal as its version. There, {@link EntryReplication} merges
 *       it, and answers when a majority has synced it. An entry is an ordinary record in the index's internal bucket, and its partition is the city.
 *   <li>The batch has the state accepted, and answers the client. {@code EntryChanges} then deletes (Oslo, 17) with the same ballot, and nobody waits for
 *       that.
 *   <li>A query for Oslo may still list the old entry. {@link CheckedIndexQuery} turns its operands into a range of sort keys, and {@link IndexPage}
 *       lists that range on a majority. It reads each listed key with a linearizable get, sees that 17 no longer has this entry, and leaves it out.
 *   <li>If a crash has lost the delete, {@link Reindexer} has the key's coordinator repeat it through another accept.
 * </ol>
 *
 * <p>{@link IndexBuilder} gives entries to the keys that a bucket had before its index, with one {@link IndexBuild} for each. {@link Indexes} joins these
 * parts for a shard. The definitions are part of the ring, and {@code topology/IndexChanges} changes them.
 */
@NullMarked
package dev.quorate.core.coordination.index;

import org.jspecify.annotations.NullMarked;
