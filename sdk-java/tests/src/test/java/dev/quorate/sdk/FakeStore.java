package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One node's keys: siblings with dots, contexts as plain sets of dots. Synchronized, since tests look into it. */
final class FakeStore {
    record ObjectKey(String bucket, ByteString key) {}

    /** @param context of the answer: what the write superseded and itself, never the whole object's (rule A1) */
    record Written(ByteString context, String dot) {}

    /** Of one moment: a context that is newer than the siblings would replace a value that its reader never saw. */
    record Read(List<Sibling> siblings, ByteString context) {}

    private static final class Stored {
        final TreeMap<String, ByteString> values = new TreeMap<>();
        final TreeSet<String> deletions = new TreeSet<>();
        final TreeSet<String> seen = new TreeSet<>();
    }

    /** The context of a key that was never written. */
    static final ByteString HAS_SEEN_NOTHING = ByteString.copyFromUtf8("nothing");

    private final Map<ObjectKey, Stored> objects = new HashMap<>();

    /** @param value null to delete */
    synchronized Written write(
            ObjectKey key, @Nullable ByteString value, ByteString context, boolean mayReplaceUnseen, String dot) {
        Stored stored = objects.computeIfAbsent(key, absent -> new Stored());
        Set<String> effective = new TreeSet<>(decode(context));
        if (mayReplaceUnseen) {
            effective.addAll(stored.seen);
        }
        stored.values.keySet().removeAll(effective);
        stored.deletions.removeAll(effective);
        stored.seen.addAll(effective);
        stored.seen.add(dot);
        if (value == null) {
            stored.deletions.add(dot);
        } else {
            stored.values.put(dot, value);
        }
        effective.add(dot);
        return new Written(encode(effective), dot);
    }

    synchronized boolean hasValue(ObjectKey key) {
        Stored stored = objects.get(key);
        return stored != null && !stored.values.isEmpty();
    }

    /** Whether the key has a value that the context does not cover. */
    synchronized boolean hasUnseenValue(ObjectKey key, ByteString context) {
        Stored stored = objects.get(key);
        return stored != null && !decode(context).containsAll(stored.values.keySet());
    }

    /** Those that have a value. */
    synchronized List<ObjectKey> keys(String bucket) {
        return objects.keySet().stream()
                .filter(key -> key.bucket().equals(bucket) && hasValue(key))
                .toList();
    }

    /** Counts deleted keys towards the limit, so that pages may be empty. */
    synchronized QueryResponse page(QueryRequest request) {
        Comparator<ByteString> ascending = ByteString.unsignedLexicographicalComparator();
        Comparator<ByteString> order = request.getReverse() ? ascending.reversed() : ascending;
        List<ObjectKey> covered = objects.keySet().stream()
                .filter(key ->
                        key.bucket().equals(request.getBucket()) && key.key().startsWith(request.getPrefix()))
                .filter(key -> request.getAfter().isEmpty() || order.compare(key.key(), request.getAfter()) > 0)
                .filter(key -> ascending.compare(key.key(), request.getStart()) >= 0)
                .filter(key -> request.getEnd().isEmpty() || ascending.compare(key.key(), request.getEnd()) < 0)
                .sorted(Comparator.comparing(ObjectKey::key, order))
                .limit(request.getLimit())
                .toList();
        QueryResponse.Builder page = QueryResponse.newBuilder();
        covered.stream()
                .filter(this::hasValue)
                .forEach(key -> page.addEntriesBuilder()
                        .setKey(key.key())
                        .addAllSiblings(siblings(key))
                        .setContext(read(key).context()));
        if (covered.size() == request.getLimit()) {
            page.setResumeAfter(covered.get(covered.size() - 1).key());
        }
        return page.build();
    }

    synchronized Read read(ObjectKey key) {
        Stored stored = objects.get(key);
        return new Read(siblings(key), stored == null ? HAS_SEEN_NOTHING : encode(stored.seen));
    }

    synchronized List<Sibling> siblings(ObjectKey key) {
        Stored stored = objects.get(key);
        List<Sibling> siblings = new ArrayList<>();
        if (stored != null) {
            stored.values.forEach((dot, value) -> siblings.add(
                    Sibling.newBuilder().setValue(value).setVersionId(dot).build()));
        }
        return siblings;
    }

    synchronized List<String> values(String key) {
        return siblings(new ObjectKey("default", ByteString.copyFromUtf8(key))).stream()
                .map(sibling -> sibling.getValue().toStringUtf8())
                .sorted()
                .toList();
    }

    void mergeAll(FakeStore other) {
        List<ObjectKey> keys;
        synchronized (other) {
            keys = List.copyOf(other.objects.keySet());
        }
        keys.forEach(key -> merge(key, other));
    }

    void merge(ObjectKey key, FakeStore other) {
        Stored theirs;
        synchronized (other) {
            Stored original = other.objects.get(key);
            if (original == null) {
                return;
            }
            theirs = new Stored();
            theirs.values.putAll(original.values);
            theirs.deletions.addAll(original.deletions);
            theirs.seen.addAll(original.seen);
        }
        synchronized (this) {
            Stored ours = objects.computeIfAbsent(key, absent -> new Stored());
            ours.values.keySet().removeIf(dot -> !theirs.values.containsKey(dot) && theirs.seen.contains(dot));
            theirs.values.forEach((dot, value) -> {
                if (!ours.seen.contains(dot)) {
                    ours.values.put(dot, value);
                }
            });
            ours.seen.addAll(theirs.seen);
        }
    }

    private static Set<String> decode(ByteString context) {
        return context.isEmpty() || context.equals(HAS_SEEN_NOTHING)
                ? Set.of()
                : new TreeSet<>(Arrays.asList(context.toStringUtf8().split(",")));
    }

    /** Of a reader who has seen these and nothing else. */
    static ByteString contextOf(List<Sibling> siblings) {
        return encode(new TreeSet<>(siblings.stream().map(Sibling::getVersionId).toList()));
    }

    private static ByteString encode(Set<String> dots) {
        return ByteString.copyFrom(String.join(",", dots), StandardCharsets.UTF_8);
    }
}
