package dev.quorate.server.grpc.monitoring;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.proto.admin.v1.GetHotKeysResponse.LargeGroup;
import dev.quorate.server.grpc.ProtoValues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the largest group in one leaf of the hash tree, and reads at most one page of each group. The records of a group share the first 32 bits of their
 * hashes, and the next 32 are random. So a page that covers a thousandth of those holds about a thousandth of the group. Confined to the event loop.
 */
final class LeafSurvey {
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(256, 1 << 20);

    /** Enough for the other records of a leaf on a node with two billion small ones. */
    private static final int MOST_PAGES = 128;

    private static final int GROUP_BITS = 32;

    private final LocalReplica local;
    private final int leaf;
    private final int leafRecords;
    private int pages;
    private long surveyedRecords;
    private long largestRecords;
    private Storage.@Nullable Entry ofLargest;

    LeafSurvey(LocalReplica local, int leaf, int leafRecords) {
        this.local = local;
        this.leaf = leaf;
        this.leafRecords = leafRecords;
    }

    /** Empty if the leaf holds no group. */
    CompletionStage<Optional<LargeGroup>> largestGroup() {
        // The leaf's count is exact, so what the other groups leave of it is better than the estimate.
        return read(Storage.KeyRange.ofSlots(leaf, leaf + 1, LeafSums.DEPTH))
                .thenApply(whole -> named(
                        whole
                                ? leafRecords - (surveyedRecords - largestRecords)
                                : Math.min(leafRecords, largestRecords)));
    }

    /** Completes with whether it has reached the end of the range, which begins where a group does. */
    private CompletionStage<Boolean> read(Storage.KeyRange range) {
        pages++;
        return local.node().storage().scan(Table.DATA, range, PAGE).thenCompose(page -> {
            Storage.KeyRange rest = survey(page, range);
            return rest == null || pages == MOST_PAGES ? CompletableFuture.completedFuture(rest == null) : read(rest);
        });
    }

    /** Returns what is left of the range, or null. */
    private Storage.@Nullable KeyRange survey(Storage.Page page, Storage.KeyRange range) {
        List<Storage.Entry> entries = page.entries();
        int first = 0;
        for (int next = 1; next < entries.size(); next++) {
            if (groupOf(entries.get(next)) != groupOf(entries.get(first))) {
                count(entries.get(first), next - first);
                first = next;
            }
        }
        if (page.resumeAfter() == null) {
            if (!entries.isEmpty()) {
                count(entries.get(first), entries.size() - first);
            }
            return null;
        }
        if (entries.isEmpty()) {
            return range.after(page.resumeAfter());
        }
        long nextGroup = groupOf(entries.get(first));
        // Otherwise the last group gets a page of its own, because a few records give a poor estimate.
        if (first == 0) {
            long covered = 1
                    + Integer.toUnsignedLong((int)
                            KeyHash.fromBytes(entries.get(entries.size() - 1).key())
                                    .high());
            count(entries.get(0), ((long) entries.size() << GROUP_BITS) / covered);
            nextGroup++;
        }
        return nextGroup >>> (GROUP_BITS - LeafSums.DEPTH) == leaf
                ? new Storage.KeyRange(new KeyHash(nextGroup << GROUP_BITS, 0).toBytes(), range.endExclusive())
                : null;
    }

    private static long groupOf(Storage.Entry entry) {
        return KeyHash.fromBytes(entry.key()).high() >>> GROUP_BITS;
    }

    private void count(Storage.Entry member, long records) {
        surveyedRecords += records;
        if (records > largestRecords) {
            largestRecords = records;
            ofLargest = member;
        }
    }

    private Optional<LargeGroup> named(long records) {
        StoredRecord member = ofLargest == null ? null : local.records().decode(ofLargest);
        Bucket bucket = member == null ? null : local.keyspace().bucketOf(member.key());
        if (member == null || bucket == null) {
            return Optional.empty();
        }
        LargeGroup.Builder group = LargeGroup.newBuilder().setBucket(bucket.name());
        IndexName name = IndexName.of(bucket.id(), local.keyspace());
        if (name != null) {
            group.setBucket(name.bucket()).setIndex(name.index());
            member.object().siblings().forEach(entry -> group.setExampleKey(ProtoValues.wrap(entry.value())));
        }
        return Optional.ofNullable(GroupedKey.split(member.key(), bucket.separator()))
                .map(key -> group.setPrefix(
                                ByteString.copyFrom(key.group().bytes().unsafeArray()))
                        .setRecords(Math.max(0, records))
                        .build());
    }
}
