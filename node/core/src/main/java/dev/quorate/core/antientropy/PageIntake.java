package dev.quorate.core.antientropy;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.storage.Lookup;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Merges one page of a peer's records, whether this node has fetched it or the peer has sent it. Each record passes all checks of a replica, but they share
 * one batch and one sync. Confined to the event loop.
 */
final class PageIntake {
    private final ExchangeSide side;
    private final LocalReplica local;
    private final PeerRequest.StoreRecords page;
    private final Consumer<PeerReply.RecordsStored> done;
    private final SortedMap<Integer, PeerReply.Refusal> refused = new TreeMap<>();
    private Strain strain = Strain.NONE;
    private boolean holdsOther;
    private int outstanding = 1;

    /** @param done called when every record is durable or refused; never if the log has failed */
    PageIntake(ExchangeSide side, PeerRequest.StoreRecords page, Consumer<PeerReply.RecordsStored> done) {
        this.side = side;
        this.local = side.local();
        this.page = page;
        this.done = done;
    }

    void begin() {
        long beganNanos = local.node().clock().nanos();
        local.records().together(() -> {
            for (int position = 0; position < page.records().size(); position++) {
                merge(position, page.records().get(position));
            }
        });
        strain = side.throttle().strainSince(beganNanos);
        settle();
    }

    private void merge(int position, KeyedObject record) {
        if (!local.keyspace().knowsBucketOf(record.key())) {
            // Without the bucket, the record has no hash (groups.md Q9).
            refused.put(position, PeerReply.Refusal.NOT_READY);
            return;
        }
        KeyHash hash = local.keyspace().hash(record.key());
        if (!local.range().contains(hash)) {
            refused.put(position, PeerReply.Refusal.NOT_OWNER);
            return;
        }
        outstanding++;
        side.replicaSide().replicate(page.single(record), hash, reply -> {
            PeerReply.Refusal refusal = reply.refusal();
            if (refusal != null) {
                refused.put(position, refusal);
                settle();
            } else if (page.compare()) {
                compare(record, hash);
            } else {
                settle();
            }
        });
    }

    private void compare(KeyedObject sent, KeyHash hash) {
        local.records().read(sent.key(), hash, lookup -> {
            holdsOther |= !(lookup instanceof Lookup.Found found
                    && found.record().object().equals(sent.object()));
            settle();
        });
    }

    private void settle() {
        Check.state(outstanding > 0, "more records of a page ended than began");
        if (--outstanding == 0) {
            done.accept(new PeerReply.RecordsStored(refused, holdsOther, strain));
        }
    }
}
