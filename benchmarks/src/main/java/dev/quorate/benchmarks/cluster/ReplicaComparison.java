package dev.quorate.benchmarks.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Whether all owners of keys hold the same siblings, dots and bytes. Inspecting a key does not repair it, which a read would. */
public final class ReplicaComparison {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private ReplicaComparison() {}

    /** The keys whose owners differ, or that an owner lacks. */
    public static List<Long> differing(Endpoint adminPort, List<Long> keys) {
        return select(adminPort, keys, seen -> {
            Set<String> held = seen.getReplicasList().stream()
                    .map(ReplicaComparison::siblings)
                    .collect(Collectors.toSet());
            return held.size() > 1 || held.contains("");
        });
    }

    /** The keys of which an owner has no record at all. Writes that are under way do not change that. */
    public static List<Long> lacking(Endpoint adminPort, List<Long> keys) {
        return select(
                adminPort,
                keys,
                seen -> seen.getReplicasList().stream()
                        .anyMatch(replica -> replica.getOwner() && !replica.getPresent()));
    }

    private static List<Long> select(Endpoint adminPort, List<Long> keys, Predicate<InspectKeyResponse> wanted) {
        try (ClusterConnection connection = new ClusterConnection(List.of(adminPort), PATIENCE)) {
            List<Long> selected = new ArrayList<>();
            for (long key : keys) {
                InspectKeyRequest request = InspectKeyRequest.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(BenchKey.of(key)))
                        .build();
                InspectKeyResponse seen =
                        connection.call(Effect.READS, stubs -> stubs.inspect().inspectKey(request));
                if (wanted.test(seen)) {
                    selected.add(key);
                }
            }
            return selected;
        }
    }

    private static String siblings(InspectKeyResponse.Replica replica) {
        TreeSet<String> siblings = new TreeSet<>();
        for (Sibling sibling : replica.getSiblingsList()) {
            siblings.add(sibling.getVersionId() + "=" + sibling.hasValue()
                    + sibling.getValue().hashCode());
        }
        return String.join(" ", siblings) + replica.getError();
    }
}
