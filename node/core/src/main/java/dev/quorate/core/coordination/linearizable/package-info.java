/**
 * Brings the operations of linearizable buckets to one owner, where {@code consensus} decides them, and turns the
 * chosen states into answers.
 *
 * <p>A write reaches {@code Coordinator.write} like any other, and then takes this path (docs/internals/consensus.md):
 *
 * <ol>
 *   <li>{@code RegisterCoordinator.write} has {@code Forwarder.writeInOrder} try the key's owners in an order on which
 *       all nodes agree, so that rival writes meet at one owner. If that is another node, the write arrives there in
 *       {@code Coordinator.onPeerRequest}.
 *   <li>On that owner, {@code RegisterCoordinator.writeHere} looks for an earlier attempt in the {@code RequestLedger},
 *       and calls {@code Registers.submit}. From here on, the classes are those of {@code consensus}.
 *   <li>{@code Registers} queues the requests of a key, and gives those that wait to one {@code RequestBatch}.
 *   <li>Unless this node has kept its term from the key's last write, {@code RequestBatch.prepare} wins one in a
 *       {@code Round}, and learns the latest state from it.
 *   <li>{@code RequestBatch.propose} has {@code Transitions} apply the requests to that {@code RegisterState}, and
 *       starts a second {@code Round}, in which the owners accept the result.
 *   <li>In each round, this node votes first, in {@code Voter.cast}. The others get a {@code PeerRequest.Vote}, which
 *       reaches their {@code Voter} through {@code Coordinator.onPeerRequest}. A vote is stored in the key's
 *       record with {@code ReplicaTable.commit}, as a put is, and counts once the log has synced it.
 *   <li>When a majority has accepted, the batch answers each request with a {@code Chosen}, which
 *       {@code RegisterCoordinator} turns into the client's answer. After a lost round, the batch pauses and begins
 *       again.
 * </ol>
 *
 * <p>A read first calls {@code Registers.tryRead}, whose single round stores nothing. It joins the key's queue only if
 * that round cannot confirm the state.
 */
@NullMarked
package dev.quorate.core.coordination.linearizable;

import org.jspecify.annotations.NullMarked;
