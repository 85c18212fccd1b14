package dev.quorate.core.transfer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.MovingSlots;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The moves for which this node is the receiver. It accepts requests of a move only while it has that move's marker on
 * disk: as long as the marker exists, this node has all data that it has acknowledged to the old owner (rules.md A10,
 * A12). Confined to the event loop.
 */
final class MoveTarget {
    /** A move whose old owner has not sent anything for this long does not count towards the limit. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private static final Storage.KeyRange KEYS = Storage.KeyRange.below("receives");

    private static final int MOST_WAITING = 64;

    /**
     * A request that waits for a place, or until its slot is cleared.
     *
     * @param serving answers it, or lets it wait again
     */
    private record Applicant(int slot, Consumer<Applicant> serving, Consumer<PeerReply> answer, long untilNanos) {}

    /** Clears slots for this class. */
    interface Clearing {
        /** Calls {@code done}, perhaps at once, when the slot contains only records with hints; never if that fails. */
        void clear(int slot, Runnable done);
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final HeldSlots held;
    private final Clearing clearing;
    private final SortedMap<Integer, MoveAttempt> markers;
    private final SortedMap<Integer, MoveAttempt> clearingFor = new TreeMap<>();
    private final SortedMap<Integer, Long> heardAtNanos;
    // Slots of which no copy is under way: the old owner has sent everything, has given up, was refused, or is
    // unreachable. They do not count towards the limit.
    private final BitSet resting = new BitSet();
    // Resting slots whose old owner does not know that they have lost their place, and may go on copying.
    private final BitSet displaced = new BitSet();
    // In the order of arrival, so that old owners take turns: with refusals, the one that frees a place would always
    // get it again.
    private final List<Applicant> waiting = new ArrayList<>();
    private final long longestWaitNanos;
    private final MovePermits permits;
    private final Metrics.Counter begun;
    private final Metrics.Counter refused;

    MoveTarget(LocalReplica local, TransferConfig config, HeldSlots held, Clearing clearing) {
        this.local = local;
        this.node = local.node();
        this.held = held;
        this.clearing = clearing;
        Metrics metrics = node.metrics();
        this.begun = metrics.counter("transfers_received_total", "Transfers begun to this node");
        this.refused = metrics.counter("transfers_refused_total", "Transfers to this node postponed");
        metrics.gauge("transfers_waiting", "Transfers to this node that wait for their turn", waiting::size);
        this.longestWaitNanos = config.callTimeout().toNanos() / 2;
        this.markers = local.moving().markers();
        this.heardAtNanos = local.moving().heardAtNanos();
        this.permits = new MovePermits(local, NodeServices.MoveSide.TARGET, config, this::running, this::serveWaiting);
    }

    CompletionStage<Void> load() {
        return node.storage()
                .scan(Table.META, KEYS, new Storage.ScanBudget(1 << 16, Integer.MAX_VALUE))
                .thenAccept(page -> {
                    int log2Slots = node.ring().table().log2Slots();
                    for (Storage.Entry entry : page.entries()) {
                        ByteBuffer value = ByteBuffer.wrap(entry.value().unsafeArray());
                        MoveAttempt moveAttempt = new MoveAttempt(value.getLong(), value.getInt());
                        log2Slots = value.getInt();
                        markers.put(KEYS.numberIn(entry.key()), moveAttempt);
                    }
                    cut(node.ring().table().log2Slots() - log2Slots);
                });
    }

    /** A marker goes to the new shard of its slot, or of each part if the slot was split. */
    static void divide(ShardEntries entries) {
        int log2Slots = entries.ring().table().log2Slots();
        for (Storage.Entry entry : entries.take(KEYS)) {
            ByteBuffer value = ByteBuffer.wrap(entry.value().unsafeArray());
            MoveAttempt attempt = new MoveAttempt(value.getLong(), value.getInt());
            int times = log2Slots - value.getInt();
            int slot = KEYS.numberIn(entry.key());
            for (int part = slot << times; part < slot + 1 << times; part++) {
                entries.put(part, log2Slots, KEYS.key(part), value(attempt, log2Slots));
            }
        }
    }

    /** The slots have been split that many times since: the parts of a received slot count as received. As at a start, no slot has a place. */
    void cut(int times) {
        clearingFor.clear();
        resting.clear();
        displaced.clear();
        if (times != 0 && !markers.isEmpty()) {
            splitMarkers(times);
        }
        markers.keySet().forEach(this::displace);
    }

    private void splitMarkers(int times) {
        SortedMap<Integer, MoveAttempt> whole = new TreeMap<>(markers);
        markers.clear();
        WriteBatch batch = new WriteBatch();
        whole.forEach((slot, moveAttempt) -> {
            for (int part = slot << times; part < slot + 1 << times; part++) {
                markers.put(part, moveAttempt);
                batch.andPut(
                        Table.META,
                        KEYS.key(part),
                        value(moveAttempt, node.table().log2Slots()));
            }
        });
        for (int slot : whole.keySet()) {
            if (!markers.containsKey(slot)) {
                batch.andDelete(Table.META, KEYS.key(slot));
            }
        }
        // If this is lost, the next start repeats it.
        node.commitWithoutWaiting(batch);
    }

    private boolean isToReceive(int slot) {
        Move move = node.ring().state().currentMove(slot);
        return move != null
                && move.kind() == Move.MoveKind.MOVE
                && move.to().number() == node.self().number();
    }

    void begin(NodeId from, PeerRequest.MoveBegin request, Consumer<PeerReply> answer) {
        if (request.held() && local.ownership().isInRange(request.slot())) {
            withdraw(request.slot());
        }
        apply(request.slot(), asking -> serve(asking, from, request), answer);
        if (request.held()) {
            look();
        }
    }

    /** Whether the request comes from the old owner of a slot that this node receives. */
    boolean isPartOfCopy(NodeId from, int slot) {
        return markers.containsKey(slot)
                && isToReceive(slot)
                && oldOwnerOf(slot).equals(from);
    }

    /**
     * The old owner begins the next page of a copy. It may not have noticed that this node took it for lost, or has restarted, so the page waits
     * while the slot has no place.
     */
    void nextPage(int slot, Runnable proceed, Consumer<PeerReply> answer) {
        apply(slot, asking -> servePage(asking, proceed), answer);
    }

    private void servePage(Applicant asking, Runnable proceed) {
        int slot = asking.slot;
        if (displaced.get(slot)) {
            if (!permits.take()) {
                waitOrRefuse(asking, PeerReply.Refusal.OVERLOADED);
                return;
            }
            heard(slot, false);
        }
        heardAtNanos.replace(slot, node.clock().nanos());
        proceed.run();
    }

    private void apply(int slot, Consumer<Applicant> serving, Consumer<PeerReply> answer) {
        serving.accept(new Applicant(slot, serving, answer, node.clock().nanos() + longestWaitNanos));
    }

    private void displace(int slot) {
        resting.set(slot);
        displaced.set(slot);
    }

    /** The old owner does not copy the slot now, so it needs neither a place nor a turn. */
    private void withdraw(int slot) {
        resting.set(slot);
        displaced.clear(slot);
        List<Applicant> outdated =
                waiting.stream().filter(asking -> asking.slot == slot).toList();
        waiting.removeAll(outdated);
        outdated.forEach(asking -> refuse(asking.answer, PeerReply.Refusal.NOT_READY));
    }

    private void serveWaiting() {
        List<Applicant> all = new ArrayList<>(waiting);
        waiting.clear();
        all.forEach(asking -> asking.serving.accept(asking));
    }

    /** The refusal must arrive before the old owner's call times out. It then tries another slot, perhaps for another receiver. */
    private void waitOrRefuse(Applicant asking, PeerReply.Refusal refusal) {
        if (waiting.size() < MOST_WAITING && asking.untilNanos - node.clock().nanos() > 0) {
            waiting.add(asking);
        } else {
            // A slot that is still being cleared gets its marker later, and must not keep a place with it.
            resting.set(asking.slot);
            refused.increment();
            refuse(asking.answer, refusal);
        }
    }

    private void serve(Applicant asking, NodeId from, PeerRequest.MoveBegin request) {
        Consumer<PeerReply> answer = asking.answer;
        int slot = request.slot();
        MoveAttempt moveAttempt = request.moveAttempt();
        boolean known = local.ownership().isInRange(slot);
        MoveAttempt marker = markers.get(slot);
        if (!known || !isWanted(slot, moveAttempt)) {
            if (known && moveAttempt.equals(marker) && local.ownership().owns(slot)) {
                // The move has ended, which the old owner learns from the ring.
                answer.accept(PeerReply.MoveBegun.INSTANCE);
            } else {
                local.moving().refusedUnknown();
                local.whole().fetchRing(from, () -> {});
                refuse(answer, PeerReply.Refusal.NO_MOVE);
            }
            return;
        }
        if (request.held() && !moveAttempt.equals(marker)) {
            local.moving().refusedUnknown();
            refuse(answer, PeerReply.Refusal.NO_MOVE);
            return;
        }
        if (local.isErasing(slot)) {
            waitOrRefuse(asking, PeerReply.Refusal.NOT_READY);
            return;
        }
        if (marker != null && marker.moveId() == moveAttempt.moveId()) {
            if (!request.held() && !isBeingCopied(slot) && !permits.take()) {
                waitOrRefuse(asking, PeerReply.Refusal.OVERLOADED);
                return;
            }
            heard(slot, request.held());
            // Data of earlier attempts is kept: the old owner finds out what is missing.
            if (marker.equals(moveAttempt)) {
                answerWhenDurable(node.storage().barrier(), answer);
            } else {
                answerWhenDurable(mark(slot, moveAttempt), answer);
            }
            return;
        }
        Storage.Pressure noRoom = node.storage().refusal(Storage.WriteKind.BACKGROUND);
        if (noRoom != null) {
            refused.increment();
            refuse(
                    answer,
                    noRoom == Storage.Pressure.STORAGE_FULL
                            ? PeerReply.Refusal.STORAGE_FULL
                            : PeerReply.Refusal.OVERLOADED);
            return;
        }
        boolean clearingAlready = clearingFor.containsKey(slot);
        if (!clearingAlready && !permits.take()) {
            waitOrRefuse(asking, PeerReply.Refusal.OVERLOADED);
            return;
        }
        heard(slot, request.held());
        clearingFor.put(slot, moveAttempt);
        if (!clearingAlready) {
            clearing.clear(slot, () -> cleared(slot));
        }
        CompletionStage<Storage.Durable> durable =
                moveAttempt.equals(markers.get(slot)) ? node.storage().barrier() : null;
        if (durable == null) {
            waitOrRefuse(asking, PeerReply.Refusal.NOT_READY);
        } else {
            answerWhenDurable(durable, answer);
        }
    }

    private void heard(int slot, boolean rests) {
        heardAtNanos.put(slot, node.clock().nanos());
        resting.set(slot, rests);
        displaced.clear(slot);
    }

    private void cleared(int slot) {
        MoveAttempt moveAttempt = clearingFor.remove(slot);
        if (moveAttempt != null && isWanted(slot, moveAttempt) && !local.isErasing(slot)) {
            begun.increment();
            Watched.whenComplete(mark(slot, moveAttempt), node.loop(), (durable, failure) -> serveWaiting());
        }
    }

    private boolean isWanted(int slot, MoveAttempt moveAttempt) {
        return isToReceive(slot) && node.ring().state().isUnderWay(slot, moveAttempt.moveId(), moveAttempt.attempt());
    }

    private int running() {
        int running = clearingFor.size();
        for (int slot : markers.keySet()) {
            running += isBeingCopied(slot) ? 1 : 0;
        }
        return running;
    }

    /** Whether the old owner of a slot with a marker is copying it now, as far as this node knows. */
    private boolean isBeingCopied(int slot) {
        return !resting.get(slot) && isToReceive(slot) && heardAtNanos.containsKey(slot);
    }

    private boolean isIdle(int slot) {
        return node.clock().nanos() - Objects.requireNonNull(heardAtNanos.get(slot)) >= IDLE.toNanos();
    }

    /** Call several times a second. */
    void look() {
        for (int slot : markers.keySet()) {
            // An old owner that has crashed or is cut off cannot say that it has given up.
            if (isBeingCopied(slot) && (isIdle(slot) || !node.peers().reachable(oldOwnerOf(slot)))) {
                displace(slot);
            }
        }
        serveWaiting();
        permits.releaseUnused();
    }

    private NodeId oldOwnerOf(int slot) {
        return Objects.requireNonNull(node.ring().state().currentMove(slot)).from();
    }

    private CompletionStage<Storage.Durable> mark(int slot, MoveAttempt moveAttempt) {
        Check.state(isWanted(slot, moveAttempt), "the ring does not give slot %d to this node", slot);
        markers.put(slot, moveAttempt);
        WriteBatch batch = WriteBatch.put(
                Table.META, KEYS.key(slot), value(moveAttempt, node.table().log2Slots()));
        if (held.add(slot)) {
            held.store(batch);
        }
        local.lost().copyBegins(slot, batch);
        return node.storage().commit(batch);
    }

    /** Notes that a slot to whose row this node was appended has no leftovers, so that a restart keeps what arrives from now on. */
    void markAppended(int slot) {
        Move move = Objects.requireNonNull(node.ring().state().growMove(slot, node.self()));
        MoveAttempt moveAttempt = new MoveAttempt(move.id(), move.attempt());
        markers.put(slot, moveAttempt);
        // If this is lost, the next start purges the slot again.
        node.commitWithoutWaiting(WriteBatch.put(
                Table.META, KEYS.key(slot), value(moveAttempt, node.table().log2Slots())));
    }

    /**
     * Removes the markers of moves that the ring no longer has. A completed move is remembered while its old owner may
     * not know of its end.
     */
    void follow(RingState now) {
        clearingFor.keySet().removeIf(slot -> now.currentMove(slot) == null);
        List<Integer> over = new ArrayList<>();
        markers.forEach((slot, marker) -> {
            Move move = now.currentMove(slot);
            boolean mayGoOn = move != null && move.id() == marker.moveId();
            if (!mayGoOn && !now.table().owns(node.self(), slot)) {
                over.add(slot);
            }
        });
        unmark(over);
    }

    /** In an older copy of the disk, a marker does not prove that the acknowledged data is there (rules.md A23). */
    void forgetUnfinished() {
        unmark(markers.keySet().stream()
                .filter(slot -> !local.ownership().owns(slot))
                .toList());
    }

    /** Makes the old owner begin again. The marker stays, since a purge would delete the slot while its move may still end. */
    void voidMarker(int slot) {
        MoveAttempt marker = markers.get(slot);
        if (marker != null && !local.ownership().owns(slot)) {
            MoveAttempt voided = new MoveAttempt(marker.moveId(), MovingSlots.VOIDED);
            markers.put(slot, voided);
            node.commitWithoutWaiting(WriteBatch.put(
                    Table.META, KEYS.key(slot), value(voided, node.table().log2Slots())));
        }
    }

    private void unmark(List<Integer> over) {
        if (over.isEmpty()) {
            return;
        }
        WriteBatch batch = new WriteBatch();
        for (int slot : over) {
            markers.remove(slot);
            heardAtNanos.remove(slot);
            displaced.clear(slot);
            batch.andDelete(Table.META, KEYS.key(slot));
        }
        // If this is lost, the next start compares with the ring again.
        node.commitWithoutWaiting(batch);
    }

    List<TransferStatus> status() {
        List<TransferStatus> all = new ArrayList<>();
        markers.forEach((slot, marker) -> {
            Move move = node.ring().state().currentMove(slot);
            if (move != null && isToReceive(slot)) {
                all.add(new TransferStatus(
                        slot,
                        marker.moveId(),
                        local.moving().isVoided(slot) ? move.attempt() : marker.attempt(),
                        move.from(),
                        move.to(),
                        TransferStatus.State.RECEIVING,
                        local.root(slot).count(),
                        0,
                        0,
                        -1,
                        node.peers().reachable(move.from()) ? "" : "the old owner is not reachable"));
            }
        });
        return all;
    }

    private void answerWhenDurable(CompletionStage<Storage.Durable> durable, Consumer<PeerReply> answer) {
        Watched.whenComplete(durable, node.loop(), (done, failure) -> {
            if (failure == null) {
                answer.accept(PeerReply.MoveBegun.INSTANCE);
            }
        });
    }

    private static void refuse(Consumer<PeerReply> answer, PeerReply.Refusal refusal) {
        answer.accept(new PeerReply.Refused(refusal));
    }

    private static Bytes value(MoveAttempt moveAttempt, int log2Slots) {
        return Bytes.owning(ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
                .putLong(moveAttempt.moveId())
                .putInt(moveAttempt.attempt())
                .putInt(log2Slots)
                .array());
    }
}
