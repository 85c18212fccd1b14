package dev.quorate.core.coordination.scan;

import dev.quorate.core.coordination.linearizable.RegisterScan;
import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a linearizable bucket from all owners of each slot, each of which must know the bucket's newest index. A majority would not do: one
 * owner may hold the proposal of a coordinator that did not know it, and that proposal can still be chosen (indexes.md IX9). Confined to the event loop.
 */
public final class AllOwnersScan {
    /**
     * @param records the stored record of each key whose state all owners confirm, and what the reader has given for each other key
     * @param next the lowest hash that the step has not covered; null after the last one
     * @param completeSlots how many of its slots the step has covered to their end
     */
    public record ScanStep(
            List<KeyedObject> records, @Nullable KeyHash next, int completeSlots) {}

    private final LocalReplica local;
    private final OwnNode own;
    private final SlotScan.OwnerChoice choice;
    private final Metrics.Counter requestsSent;

    AllOwnersScan(LocalReplica local, OwnNode own, SlotScan.OwnerChoice choice, Metrics.Counter requestsSent) {
        this.local = local;
        this.own = own;
        this.choice = choice;
        this.requestsSent = requestsSent;
    }

    /** Reads on from that hash, in at most so many slots. It fails only if it has covered nothing. */
    public void step(
            Bucket bucket,
            KeyHash from,
            int slots,
            int maxKeys,
            PageMerge.KeyReader unconfirmed,
            long deadlineNanos,
            Consumer<Result<ScanStep>> done) {
        List<PeerRequest.ScanPage> pages = new ArrayList<>();
        for (KeyHash first = from; first != null && pages.size() < slots; ) {
            KeyHash last = first.lastOfSlot(local.node().table().log2Slots());
            pages.add(new PeerRequest.ScanPage(
                    first, last, local.ownership().rowEpoch(first), bucket.id(), Bytes.EMPTY, false, maxKeys));
            first = after(last);
        }
        List<SlotScan.ScanQuorum> all = List.of(new SlotScan.ScanQuorum(bucket.n(), bucket.n()));
        ScanRequests owners =
                new ScanRequests(local, own, true, bucket.indexes().sinceRing(), deadlineNanos, requestsSent);
        SortedMap<KeyHash, Result<SlotScan.SlotPage>> results = new TreeMap<>();
        for (PeerRequest.ScanPage page : pages) {
            new SlotScan(local, unconfirmed, RegisterScan.keepingBallots(local), choice, owners, page, all, result -> {
                        results.put(page.first(), result);
                        if (results.size() == pages.size()) {
                            done.accept(joined(pages, List.copyOf(results.values())));
                        }
                    })
                    .ask();
        }
        owners.sendWave();
    }

    /** What follows a slot that is not complete is dropped. */
    private static Result<ScanStep> joined(List<PeerRequest.ScanPage> pages, List<Result<SlotScan.SlotPage>> results) {
        if (results.get(0) instanceof Result.Failed<SlotScan.SlotPage> failed) {
            return Result.failed(failed.failure());
        }
        List<KeyedObject> records = new ArrayList<>();
        KeyHash next = pages.get(0).first();
        int complete = 0;
        for (int index = 0; index < results.size() && complete == index; index++) {
            if (results.get(index) instanceof Result.Answered<SlotScan.SlotPage> slot
                    && slot.answer().coveredTo() != null) {
                KeyHash coveredTo = slot.answer().coveredTo();
                slot.answer().records().forEach(each -> records.add(each.record()));
                next = after(coveredTo);
                complete += coveredTo.equals(pages.get(index).last()) ? 1 : 0;
            }
        }
        return Result.of(new ScanStep(records, next, complete));
    }

    private static @Nullable KeyHash after(KeyHash hash) {
        return hash.equals(KeyHash.HIGHEST) ? null : hash.next();
    }
}
