package dev.quorate.core.coordination;

import dev.quorate.core.coordination.Coordinator.Placement;
import dev.quorate.core.coordination.request.PlainValues;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads a key once from all nodes that may hold it: its owners and the first fallbacks. Confined to the event loop. */
final class KeyInspector {
    /** Fallbacks that are asked: the ones that a sloppy write would have used. */
    static final int MOST_OTHERS = 8;

    /** The message for an owner that lacks something and cannot be sent it. */
    static final String TOO_LARGE = "too large to merge: resolve the siblings, or delete the key";

    private final LocalReplica local;
    private final NodeContext node;
    private final ReplicaSide replicaSide;
    private final ValueCompression compression;
    private final Key key;
    private final List<NodeId> owners;
    private final List<NodeId> asked;
    private final CompletableFuture<Result<List<Inspection>>> done;
    private final SortedMap<NodeId, Optional<String>> errors = new TreeMap<>();
    private final SortedMap<NodeId, PeerReply.Inspected> answers = new TreeMap<>();

    KeyInspector(
            LocalReplica local,
            ReplicaSide replicaSide,
            ValueCompression compression,
            Key key,
            Placement placement,
            CompletableFuture<Result<List<Inspection>>> done) {
        this.local = local;
        this.node = local.node();
        this.replicaSide = replicaSide;
        this.compression = compression;
        this.key = key;
        this.owners = placement.owners();
        this.asked = new ArrayList<>(owners);
        for (NodeId other : placement.fallbacks()) {
            if (asked.size() < owners.size() + MOST_OTHERS && node.reachable(other)) {
                asked.add(other);
            }
        }
        this.done = done;
    }

    void ask(Duration timeout) {
        for (NodeId replica : asked) {
            if (replica.equals(node.self())) {
                replicaSide.inspect(key, reply -> answered(replica, reply));
                continue;
            }
            node.peers().call(replica, new PeerRequest.Inspect(key), timeout, new PeerCalls.Waiter() {
                @Override
                public void answered(PeerReply reply) {
                    KeyInspector.this.answered(replica, reply);
                }

                @Override
                public void failed(PeerCalls.CallFailure failure) {
                    heard(
                            replica,
                            Optional.of(
                                    switch (failure) {
                                        case NOT_SENT -> "not reachable";
                                        case CONNECTION_LOST -> "connection lost";
                                        case TIMEOUT -> "no answer in time";
                                    }));
                }
            });
        }
    }

    private void answered(NodeId replica, PeerReply reply) {
        if (reply instanceof PeerReply.Inspected inspected) {
            answers.put(replica, inspected);
            heard(replica, Optional.empty());
        } else {
            heard(replica, Optional.of(reply.problem()));
        }
    }

    private void heard(NodeId replica, Optional<String> error) {
        errors.put(replica, error);
        if (errors.size() < asked.size()) {
            return;
        }
        VersionedObject all = null;
        for (PeerReply.Inspected answer : answers.values()) {
            VersionedObject object = answer.object();
            if (object != null) {
                all = all == null ? object : local.versions().merge(all, object);
            }
        }
        boolean tooLarge = all != null && !local.fits(new StoredRecord(key, all, null));
        List<Inspection> inspections = new ArrayList<>();
        for (NodeId each : asked) {
            Optional<String> problem = errors.getOrDefault(each, Optional.empty());
            PeerReply.Inspected answer = answers.get(each);
            VersionedObject object = answer == null ? null : answer.object();
            boolean owner = owners.contains(each);
            if (owner || object != null) {
                boolean behind = owner && problem.isEmpty() && lacks(object, all);
                if (behind && tooLarge) {
                    problem = Optional.of(TOO_LARGE);
                }
                VersionedObject plain = object == null
                        ? null
                        : PlainValues.of(local.lifetimes().readable(RegisterState.inspected(object)), key, compression);
                inspections.add(new Inspection(
                        each,
                        owner,
                        object != null && plain == null ? Optional.of(ValueCompression.UNREADABLE) : problem,
                        plain,
                        behind,
                        answer == null ? List.of() : answer.hintedFor(),
                        object != null && RegisterState.isLocked(object)
                                ? RegisterState.of(object).intent()
                                : null));
            }
        }
        done.complete(Result.of(inspections));
    }

    private boolean lacks(@Nullable VersionedObject object, @Nullable VersionedObject all) {
        return all != null && (object == null || !local.versions().sameDots(object, all));
    }
}
