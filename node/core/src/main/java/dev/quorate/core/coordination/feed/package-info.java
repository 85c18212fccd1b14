/**
 * Coordinates the calls of a change feed: collects the changed keys from all members, and finds the state to deliver
 * for each key.
 *
 * <p>A change reaches a consumer in these steps (docs/internals/changes.md):
 *
 * <ol>
 *   <li>When {@code ReplicaTable.commit} stores a record, {@code ChangeLog} adds an entry of {@code ChangeTable} to the
 *       same batch. {@code FeedUpkeep} logs expiries, and trims the log.
 *   <li>{@code ChangeCoordinator} checks the consumer's cursor, and starts a {@code ChangeRound}, which asks all
 *       members for the keys that have changed since.
 *   <li>On each member, {@code MemberChanges} joins the {@code ChangePages} of all event loops into one answer.
 *   <li>Back on the coordinator, a {@code ChangeEvent} finds the present state of each listed key.
 * </ol>
 */
@NullMarked
package dev.quorate.core.coordination.feed;

import org.jspecify.annotations.NullMarked;
