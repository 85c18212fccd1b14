/**
 * The end of data: finds records that have ended, removes them together with all members and linked clusters, and
 * sweeps dropped buckets away.
 *
 * <p>A deleted key is removed in these steps (docs/internals/collection.md):
 *
 * <ol>
 *   <li>{@code ReplicaTable.commit} stores the tombstone, and adds a reminder to {@code DueTable}. Ten minutes later,
 *       {@code DueWalk} on the key's first owner finds it.
 *   <li>A {@code CollectionRun} asks all members and linked clusters, through {@code MemberPoll}, whether they hold
 *       anything else of the key. On each member, {@code Vouching} answers. {@code SpanPoll} first finds the members that
 *       hold nothing near the key, and need not receive it. The answers wait in {@code VouchedPortions}.
 *   <li>{@code FloorKeeper} raises the ring's floor, so that {@code ReplicaSide} refuses copies of the key that were
 *       read earlier and are still on their way.
 *   <li>The run asks again, and each member's {@code RemovalHistory} says whether it may have lost a record meanwhile.
 *       If all members repeat their answers, {@code Vouching.collect} removes the record on each.
 * </ol>
 */
@NullMarked
package dev.quorate.core.gc;

import org.jspecify.annotations.NullMarked;
