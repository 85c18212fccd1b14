package dev.quorate.core.coordination.scan;

import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.HashRange;
import java.util.Collections;
import java.util.List;

/** Prepares the scan of a bucket that has a separator. Its keys have other hashes than earlier SDKs expect, and those of one group lie side by side. */
final class GroupedScans {
    private GroupedScans() {}

    /** Refuses a client that would skip keys, and limits a scan whose prefix contains the separator to the hashes of that group. Other scans stay as they are. */
    static ClientScan prepare(ClientScan scan, Keyspace keyspace) throws RefusedException {
        Bucket bucket = scan.bucket() == null ? null : keyspace.bucket(scan.bucket());
        if (bucket == null || !bucket.isGrouped()) {
            return scan;
        }
        if (!scan.knowsGroups()) {
            // Such a client resumes by comparing the hashes of whole keys, and would silently skip some (groups.md Q8).
            throw new RefusedException(Failure.of(Failure.Kind.WRONG_BUCKET_TYPE)
                    .with("bucket", bucket.name())
                    .with("call", "a scan without knows_groups")
                    .with("cause", "it has a separator, and an earlier SDK would skip keys when it resumes")
                    .with("advice", "upgrade the SDK or kvctl, or set knows_groups in a plain gRPC client"));
        }
        GroupedKey prefix = GroupedKey.split(new Key(bucket.id(), scan.prefix()), bucket.separator());
        if (prefix == null || scan.first().compareTo(scan.last()) > 0) {
            return scan;
        }
        // If the group lies outside the range, one hash remains, under which no key has the prefix.
        HashRange group = HashRange.ofGroup(keyspace.groupHash(prefix));
        return scan.between(clamp(group.first(), scan), clamp(group.last(), scan));
    }

    private static KeyHash clamp(KeyHash hash, ClientScan scan) {
        return Collections.min(List.of(Collections.max(List.of(hash, scan.first())), scan.last()));
    }
}
