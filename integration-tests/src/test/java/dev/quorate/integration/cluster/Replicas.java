package dev.quorate.integration.cluster;

import com.google.protobuf.ByteString;
import dev.quorate.integration.load.Starvation;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;

/** Inspects what each owner of a key holds. This does not repair the key, which a read would. */
public final class Replicas {

    private Replicas() {}

    /** With a plain stub, which works at every level. */
    public static void put(ClusterNode node, String key, String value) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        Starvation.outlast(() -> node.askClientPort(channel -> KvServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .put(put)));
    }

    public static InspectKeyResponse inspect(ClusterNode asked, String key) {
        return inspect(asked, "default", key);
    }

    public static InspectKeyResponse inspect(ClusterNode asked, String bucket, String key) {
        return asked.askAdmin(channel -> InspectServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .inspectKey(InspectKeyRequest.newBuilder()
                        .setBucket(bucket)
                        .setKey(ByteString.copyFromUtf8(key))
                        .build()));
    }

    /** The keys whose owners hold different siblings, with these siblings. */
    public static SortedMap<String, List<String>> differing(ClusterNode asked, Collection<String> keys) {
        return asked.askAdmin(channel -> {
            var inspector = InspectServiceGrpc.newBlockingStub(channel);
            SortedMap<String, List<String>> differing = new TreeMap<>();
            for (String key : keys) {
                InspectKeyResponse seen = inspector
                        .withDeadlineAfter(Patience.LIMIT)
                        .inspectKey(InspectKeyRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .build());
                List<String> held =
                        seen.getReplicasList().stream().map(Replicas::siblings).toList();
                if (held.stream().distinct().count() > 1) {
                    differing.put(key, held);
                }
            }
            return differing;
        });
    }

    private static String siblings(InspectKeyResponse.Replica replica) {
        TreeSet<String> siblings = new TreeSet<>();
        for (Sibling sibling : replica.getSiblingsList()) {
            siblings.add(sibling.getVersionId()
                    + (sibling.hasValue() ? "=" + sibling.getValue().toStringUtf8() : " deleted"));
        }
        return replica.getError().isEmpty() ? siblings.toString() : replica.getError();
    }

    /** Waits until all owners of these keys hold the same siblings; returns how long it took. */
    public static Duration awaitEqual(ClusterNode asked, Collection<String> keys, Duration patience) {
        long began = System.nanoTime();
        AtomicReference<Collection<String>> differing = new AtomicReference<>(keys);
        Polls.sparingly("all owners of " + keys.size() + " keys hold the same")
                .atMost(patience)
                .ignoreException(StatusRuntimeException.class)
                .until(() -> {
                    // Only keys that still differed, since there are no more writes.
                    differing.set(differing(asked, differing.get()).keySet());
                    return differing.get().isEmpty();
                });
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
