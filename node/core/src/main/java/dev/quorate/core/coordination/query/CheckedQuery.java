package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A valid query, with its prefix and bounds joined into one range of sort keys.
 *
 * @param read the quorum of each step. Its key is the group: the partition key with the separator
 * @param sortKeys what the client has not passed yet; it may be empty
 */
record CheckedQuery(GetCommand read, KeyHash groupHash, KeyRange sortKeys, boolean reverse, boolean keysOnly) {
    static CheckedQuery of(ClientQuery query, ClientGate gate, Keyspace keyspace) throws RefusedException {
        Bucket bucket = gate.bucket(query.bucket());
        if (!bucket.isGrouped()) {
            throw new RefusedException(Failure.of(Failure.Kind.WRONG_BUCKET_TYPE)
                    .with("bucket", bucket.name())
                    .with("call", "a query")
                    .with("cause", "it has no separator")
                    .with("advice", "scan it, or copy its keys into a bucket that was created with --separator"));
        }
        GroupedKey prefix = split(gate, bucket, query.prefix(), "prefix");
        Bytes start = bound(gate, bucket, query, query.start(), "start");
        Bytes end = bound(gate, bucket, query, query.end(), "end");
        Bytes after = bound(gate, bucket, query, query.after(), "after");
        if (start != null && end != null && start.compareTo(end) > 0) {
            throw ClientGate.invalid("start", "it is above end; start is the lower bound, also in a reverse query");
        }
        Key group = gate.key(bucket, prefix.group().bytes());
        KeyHash groupHash = keyspace.hash(group);
        ClientGet get = new ClientGet(
                query.bucket(),
                group.bytes(),
                query.consistency(),
                query.r(),
                query.pr(),
                Mode.STRICT,
                null,
                query.blockingRepair());
        GetCommand read = gate.check(get, groupHash, group);
        KeyRange whole = new KeyRange(
                start == null ? prefix.sortKey() : start, end == null ? KeyRange.above(prefix.sortKey()) : end);
        return new CheckedQuery(
                read,
                groupHash,
                after == null ? whole : whole.behind(after, query.reverse()),
                query.reverse(),
                query.keysOnly() || query.countOnly());
    }

    private static GroupedKey split(ClientGate gate, Bucket bucket, Bytes bytes, String field) throws RefusedException {
        if (bytes.length() > Key.MAX_LENGTH) {
            throw new RefusedException(Failure.of(Failure.Kind.KEY_TOO_LARGE)
                    .with("bytes", bytes.length())
                    .with("limit", Key.MAX_LENGTH));
        }
        return gate.grouped(bucket, new Key(bucket.id(), bytes), field);
    }

    /** The sort key of a bound; null if the client has given none. */
    private static @Nullable Bytes bound(ClientGate gate, Bucket bucket, ClientQuery query, Bytes key, String field)
            throws RefusedException {
        if (key.isEmpty()) {
            return null;
        }
        int length = query.prefix().length();
        if (key.length() < length
                || !Arrays.equals(key.unsafeArray(), 0, length, query.prefix().unsafeArray(), 0, length)) {
            throw ClientGate.invalid(
                    field,
                    "it must be a whole key that begins with the prefix '" + query.prefix() + "', and is '" + key
                            + "'");
        }
        return split(gate, bucket, key, field).sortKey();
    }

    Key group() {
        return read.key();
    }

    /** The rest of the query behind this whole key. */
    CheckedQuery after(Bytes key) {
        Bytes sortKey = Bytes.owning(
                Arrays.copyOfRange(key.unsafeArray(), group().bytes().length(), key.length()));
        return new CheckedQuery(read, groupHash, sortKeys.behind(sortKey, reverse), reverse, keysOnly);
    }

    /** Of whole keys, as the client gets them. */
    Comparator<Bytes> order() {
        return reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    }
}
