package dev.quorate.dynamodb.tables;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the nodes know of the buckets. They learn of a change one by one, so they may disagree.
 *
 * @param nodes the buckets of each node that has answered, of which there is at least one
 */
public record ClusterView(int level, List<List<Bucket>> nodes) {
    /** The bucket of that name, once for each node that knows one. */
    Stream<Bucket> buckets(String name) {
        return nodes.stream()
                .flatMap(List::stream)
                .filter(bucket -> bucket.getName().equals(name));
    }

    /** As {@link #buckets}. */
    Stream<Index> indexes(String bucket, String name) {
        return buckets(bucket)
                .flatMap(known -> known.getIndexesList().stream())
                .filter(index -> index.getName().equals(name));
    }

    boolean allKnow(String bucket, Predicate<Bucket> condition) {
        return buckets(bucket).filter(condition).count() == nodes.size();
    }

    boolean allKnowIndex(String bucket, String name, Predicate<Index> condition) {
        return indexes(bucket, name).filter(condition).count() == nodes.size();
    }
}
