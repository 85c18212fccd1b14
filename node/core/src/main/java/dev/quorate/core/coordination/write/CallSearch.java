package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.CallVerdict;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks all owners whether an earlier attempt of a repeated call is stored (rules.md O13, O14). Confined to the event loop. */
final class CallSearch {
    /** Receives the result, exactly once. */
    interface SearchListener {
        /** @param record of an owner that has stored the call */
        void callStored(VersionedObject record, boolean overwrote);

        /** No earlier attempt is stored or will be. {@code records} are those of a majority, merged; null if they have none. */
        void callNotStored(@Nullable VersionedObject records);

        /** @param majorityIsAway whether so many owners are unreachable or have stopped answering that the others are no majority
         * @param laterRing an owner that has a later row of the key; null if none has said so */
        void callInDoubt(boolean majorityIsAway, @Nullable NodeId laterRing);
    }

    private final WriteCoordinator coordinator;
    private final NodeContext node;
    private final List<NodeId> owners;
    private final List<NodeId> readers;
    private final SearchListener listener;
    private final List<NodeId> awaited;
    private final List<NodeId> answered = new ArrayList<>();

    private @Nullable VersionedObject records;
    private int denials;
    private int denialsOfReaders;
    private @Nullable NodeId laterRing;
    private boolean over;
    private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;

    /** @param owners those that count for the write, with this node
     * @param readers those of them that serve reads */
    CallSearch(WriteCoordinator coordinator, List<NodeId> owners, List<NodeId> readers, SearchListener listener) {
        this.readers = readers;
        this.coordinator = coordinator;
        this.node = coordinator.local.node();
        this.owners = owners;
        this.listener = listener;
        this.awaited = new ArrayList<>(owners);
    }

    void begin(PeerRequest.FindCall question, KeyHash hash, Duration timeout) {
        for (NodeId owner : owners) {
            if (owner.equals(node.self())) {
                coordinator.witness.answer(question, hash, reply -> ended(owner, reply));
            } else if (node.reachable(owner)) {
                node.peers().call(owner, question, timeout, reply -> ended(owner, reply), lost -> ended(owner, null));
            } else {
                ended(owner, null);
            }
        }
        watch();
    }

    /** Stops waiting for owners that have fallen silent. */
    private void watch() {
        List.copyOf(awaited).stream().filter(owner -> !node.reachable(owner)).forEach(owner -> ended(owner, null));
        if (!over) {
            timer = node.timers().after(ReadCoordinator.WATCH_INTERVAL, this::watch);
        }
    }

    private void ended(NodeId owner, @Nullable PeerReply reply) {
        if (over || !awaited.remove(owner)) {
            return;
        }
        if (reply != null) {
            answered.add(owner);
            laterRing = reply.refusal() == PeerReply.Refusal.STALE_RING ? owner : laterRing;
        }
        if (reply instanceof PeerReply.CallFound found) {
            VersionedObject record = found.object();
            if (found.verdict().isStored() && record != null) {
                end();
                listener.callStored(record, found.verdict() == CallVerdict.OVERWROTE);
                return;
            }
            if (found.verdict() == CallVerdict.NOT_STORED) {
                denials++;
                denialsOfReaders += readers.contains(owner) ? 1 : 0;
                records = coordinator.merge(records, record);
            }
        }
        // Two owners know of each stored copy, so one of them is among all owners but one.
        if (denials >= owners.size() - 1 && denialsOfReaders >= majority()) {
            end();
            listener.callNotStored(records);
        } else if (awaited.isEmpty()) {
            end();
            long present = readers.stream()
                    .filter(each -> answered.contains(each) || coordinator.answers(each))
                    .count();
            listener.callInDoubt(present < majority(), laterRing);
        }
    }

    private int majority() {
        return readers.size() / 2 + 1;
    }

    private void end() {
        over = true;
        timer.cancel();
    }
}
