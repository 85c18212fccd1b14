package dev.quorate.server.grpc.join;

import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.ExchangeResponse;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.proto.peer.v1.PeerWhereabouts;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.PeerPortGuard;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Members of a cluster that connect to a node without a ring, because one of them was at its address. They show that there is a cluster, and where to ask
 * for admission, also if this node is the only seed and has lost its disk. Written on the event loop, read by the thread that asks.
 */
final class CallingMembers extends ReplicaServiceGrpc.ReplicaServiceImplBase {
    private static final int MOST = 8;

    /** Members call again about once a second. */
    private static final Duration FORGET_AFTER = Duration.ofSeconds(10);

    private record Sighting(String clusterId, long atNanos) {}

    // By peer address.
    private final Map<String, Sighting> members = new LinkedHashMap<>();

    @Override
    public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> observer) {
        boolean mayBeMember = PeerPortGuard.mayBeMember(PeerPortGuard.caller());
        return new StreamObserver<>() {
            private boolean ended;

            @Override
            public void onNext(ExchangeRequest message) {
                if (!ended && mayBeMember && !message.getGreeting().hasLink()) {
                    note(message.getGreeting());
                }
                onCompleted();
            }

            @Override
            public void onError(Throwable thrown) {
                ended = true;
            }

            @Override
            public void onCompleted() {
                if (!ended) {
                    ended = true;
                    Answers.fail(observer, StatusMapping.notFounded());
                }
            }
        };
    }

    private synchronized void note(PeerGreeting greeting) {
        PeerWhereabouts there = greeting.getWhereabouts();
        boolean valid = greeting.getClusterId().matches("[0-9a-f-]{36}")
                && new NodeAddresses(there.getClientAddress(), there.getPeerAddress(), there.getAdminAddress())
                                .problem()
                        == null;
        if (valid && (addresses().size() < MOST || members.containsKey(there.getPeerAddress()))) {
            members.put(there.getPeerAddress(), new Sighting(greeting.getClusterId(), System.nanoTime()));
        }
    }

    synchronized List<String> addresses() {
        members.values().removeIf(member -> System.nanoTime() - member.atNanos > FORGET_AFTER.toNanos());
        return List.copyOf(members.keySet());
    }

    /** Of the cluster that still counts on a node at this address. */
    synchronized Optional<String> clusterId() {
        return addresses().isEmpty()
                ? Optional.empty()
                : members.values().stream().map(Sighting::clusterId).findFirst();
    }
}
