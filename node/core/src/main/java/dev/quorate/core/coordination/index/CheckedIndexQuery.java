package dev.quorate.core.coordination.index;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientIndexQuery.FieldRange;
import dev.quorate.core.operation.ClientIndexQuery.IndexPosition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A valid query of an index, with its operands turned into one range of entries.
 *
 * @param group the partition of the entries
 * @param sortKeys what the client has not passed yet; it may be empty
 * @param identity all that must stay the same from page to page. It lacks the index's id, so a query goes on after a rebuild
 */
record CheckedIndexQuery(Bucket bucket, Index index, Key group, KeyRange sortKeys, boolean reverse, Key identity) {
    /** No entry has so long a sort key, so a longer bound divides the entries as its beginning does. */
    private static final int MAX_BOUND_BYTES = EntryKeys.MAX_SORT_BYTES + KeyHash.LENGTH + 1;

    private static final KeyRange NOTHING = new KeyRange(Bytes.EMPTY, Bytes.EMPTY);

    static CheckedIndexQuery of(ClientIndexQuery query, ClientGate gate, IndexWrites indexes, Keyspace keyspace)
            throws RefusedException {
        Bucket bucket = gate.bucket(query.bucket());
        Index index = readyIndex(bucket, query.index());
        List<IndexField> fields = index.fields();
        int partitionFields = index.partition().size();
        if (query.equal().size() < partitionFields || query.equal().size() > fields.size()) {
            throw ClientGate.invalid(
                    "equal",
                    "the index " + index.name() + " takes a value for each partition field of " + index.partition()
                            + ", and then for any leading sort fields of " + index.sort() + ", but got "
                            + query.equal().size());
        }
        List<Bytes> equal = new ArrayList<>();
        for (Bytes operand : query.equal()) {
            equal.add(encode(indexes.reader, fields.get(equal.size()), operand, "equal"));
        }
        List<Bytes> partition = equal.subList(0, partitionFields);
        Bytes leading = equal.stream().skip(partitionFields).reduce(Bytes.EMPTY, Bytes::concat);
        KeyRange whole = range(indexes.reader, index, query, leading);
        ByteWriter identity = new ByteWriter(64);
        identity.text(index.name() + index.partition() + index.sort() + query.reverse());
        partition.forEach(identity::sized);
        identity.sized(whole.from());
        identity.sized(Objects.requireNonNullElse(whole.endExclusive(), Bytes.EMPTY));
        CheckedIndexQuery first = new CheckedIndexQuery(
                bucket,
                index,
                indexes.entries.group(index, partition),
                whole,
                query.reverse(),
                new Key(bucket.id(), identity.bytes()));
        Bytes passed = first.passedBy(query, gate, indexes.entries, keyspace);
        return passed == null ? first : first.after(passed);
    }

    static Index readyIndex(Bucket bucket, String name) throws RefusedException {
        if (bucket.type() != BucketType.LINEARIZABLE) {
            throw new RefusedException(Failure.of(Failure.Kind.WRONG_BUCKET_TYPE)
                    .with("bucket", bucket.name())
                    .with("call", "a query of an index")
                    .with("cause", "it has the type " + bucket.type().text())
                    .with("advice", "copy its keys into a linearizable bucket, and create the index there"));
        }
        Index index = bucket.indexes().named(name);
        if (index == null) {
            throw new RefusedException(Failure.of(Failure.Kind.INDEX_NOT_FOUND)
                    .with("bucket", bucket.name())
                    .with("index", name)
                    .with(
                            "indexes",
                            bucket.indexes().all().stream().map(Index::name).toList()));
        }
        if (!index.isReady()) {
            throw new RefusedException(notReady(bucket, index));
        }
        return index;
    }

    static Failure notReady(Bucket bucket, Index index) {
        return Failure.of(Failure.Kind.INDEX_NOT_READY)
                .with("bucket", bucket.name())
                .with("index", index.name());
    }

    private static KeyRange range(FieldReader reader, Index index, ClientIndexQuery query, Bytes leading)
            throws RefusedException {
        FieldRange range = query.range();
        if (range.start() == null && range.end() == null && range.prefix().isEmpty()) {
            return bounded(leading, KeyRange.above(leading));
        }
        String given = !range.prefix().isEmpty() ? "prefix" : range.start() != null ? "start" : "end";
        if (query.equal().size() == index.fields().size()) {
            throw ClientGate.invalid(
                    given,
                    "it applies to the next sort field, and the index " + index.name() + " has none left of "
                            + index.sort());
        }
        IndexField field = index.fields().get(query.equal().size());
        if (!range.prefix().isEmpty()) {
            if (field.type() == FieldType.NUMBER || range.start() != null || range.end() != null) {
                throw ClientGate.invalid(
                        given, "it needs a field of text or bytes, and excludes start and end; the field is " + field);
            }
            Bytes prefix = leading.concat(reader.encodePrefix(range.prefix()));
            return bounded(prefix, KeyRange.above(prefix));
        }
        Bytes start = range.start() == null ? leading : leading.concat(encode(reader, field, range.start(), "start"));
        Bytes end = range.end() == null ? leading : leading.concat(encode(reader, field, range.end(), "end"));
        if (range.end() != null && start.compareTo(end) > 0) {
            throw ClientGate.invalid("start", "it is above end; start is the lower bound, also in a reverse query");
        }
        Bytes from = range.start() != null && range.startExclusive() ? KeyRange.above(start) : start;
        return from == null
                ? NOTHING
                : bounded(from, range.end() == null || range.endInclusive() ? KeyRange.above(end) : end);
    }

    private static Bytes encode(FieldReader reader, IndexField field, Bytes operand, String name)
            throws RefusedException {
        Bytes encoded = reader.encode(field.type(), operand);
        if (encoded == null) {
            throw ClientGate.invalid(
                    name,
                    "the field " + field.path() + " takes a decimal number such as 30 or -1.5, not '"
                            + beginning(operand, 64) + "'");
        }
        return encoded;
    }

    private static KeyRange bounded(Bytes from, @Nullable Bytes endExclusive) {
        return new KeyRange(
                beginning(from, MAX_BOUND_BYTES),
                endExclusive == null ? null : beginning(endExclusive, MAX_BOUND_BYTES));
    }

    private static Bytes beginning(Bytes bytes, int length) {
        return bytes.length() <= length ? bytes : Bytes.owning(Arrays.copyOf(bytes.unsafeArray(), length));
    }

    /** The sort key behind which the page begins; null at the beginning of the range. */
    private @Nullable Bytes passedBy(ClientIndexQuery query, ClientGate gate, EntryKeys entries, Keyspace keyspace)
            throws RefusedException {
        Bytes token = query.pageToken();
        if (!token.isEmpty()) {
            Bytes passed = beginning(token, Math.max(0, token.length() - KeyHash.LENGTH));
            if (query.after() != null
                    || passed.length() > MAX_BOUND_BYTES
                    || !tokenAfter(passed, keyspace).equals(token)) {
                throw ClientGate.invalid(
                        "page_token",
                        "it is damaged, or belongs to another query, cluster or index; repeat the fields of the first page, or begin again");
            }
            return passed;
        }
        IndexPosition after = query.after();
        if (after == null) {
            return null;
        }
        Bytes passed = entries.sortKey(index, gate.key(bucket, after.key()), after.value());
        if (passed == null) {
            throw ClientGate.invalid(
                    "after", "its value must be JSON with the sort fields " + index.sort() + " of the index");
        }
        return beginning(passed, MAX_BOUND_BYTES);
    }

    /** The hash only finds mistakes. A client that makes its own token can choose no more than where its range begins. */
    Bytes tokenAfter(Bytes sortKey, Keyspace keyspace) {
        Key sealed = new Key(identity.bucketId(), identity.bytes().concat(sortKey));
        return sortKey.concat(keyspace.plainHash(sealed).toBytes());
    }

    /** The rest of the query behind this sort key. */
    CheckedIndexQuery after(Bytes sortKey) {
        return new CheckedIndexQuery(bucket, index, group, sortKeys.behind(sortKey, reverse), reverse, identity);
    }

    Bytes sortKeyOf(Key entry) {
        Bytes whole = entry.bytes();
        return Bytes.owning(
                Arrays.copyOfRange(whole.unsafeArray(), group.bytes().length(), whole.length()));
    }
}
