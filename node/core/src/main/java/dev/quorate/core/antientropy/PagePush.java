package dev.quorate.core.antientropy;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;

/** Sends records of one slot to the peer of an exchange. The exchange goes on without those that the peer refuses. Confined to the event loop. */
final class PagePush {
    /** Is called once, unless the exchange ends. */
    interface PushListener {
        /** @param peerHoldsTheSame whether the peer has stored all records, and has not reported that any of its own differs afterwards */
        void pushed(long bytes, Strain strain, boolean peerHoldsTheSame);
    }

    private final Exchange exchange;
    private final LocalReplica local;
    private final KeyHash place;
    private final long asOf;
    private final boolean compare;
    private final PushListener listener;
    private final List<KeyedObject> refusedForNow = new ArrayList<>();
    private Strain strain = Strain.NONE;
    private boolean peerHoldsTheSame = true;
    private long bytes;
    private int outstanding;

    /** @param compare as in {@link PeerRequest.StoreRecords} */
    PagePush(Exchange exchange, KeyHash place, long asOf, boolean compare, PushListener listener) {
        this.exchange = exchange;
        this.local = exchange.side.local();
        this.place = place;
        this.asOf = asOf;
        this.compare = compare;
        this.listener = listener;
    }

    void begin(List<StoredRecord> records) {
        List<KeyedObject> offered = new ArrayList<>(records.size());
        for (StoredRecord record : records) {
            if (exchange.problems.peerWouldRefuse(local.lifetimes().isDeletion(record.key(), record.object()))) {
                exchange.progress().refused();
                peerHoldsTheSame = false;
            } else {
                int length = record.object().encoded().length();
                exchange.progress().onePushed(length);
                bytes += length;
                offered.add(local.changes().toExchange(record));
            }
        }
        send(offered);
    }

    /** A record that is larger than a page goes alone, so that its refusal as too large concerns no other. */
    private void send(List<KeyedObject> records) {
        outstanding++;
        int from = 0;
        long pageBytes = 0;
        for (int next = 0; next < records.size(); next++) {
            int length = records.get(next).object().encoded().length();
            if (next > from && pageBytes + length > ExchangeSide.PAGE.maxBytes()) {
                call(records.subList(from, next));
                from = next;
                pageBytes = 0;
            }
            pageBytes += length;
        }
        if (from < records.size()) {
            call(records.subList(from, records.size()));
        }
        settle();
    }

    private void call(List<KeyedObject> records) {
        MoveAttempt attempt = exchange.copy == null ? null : exchange.copy.moveAttempt();
        PeerRequest.StoreRecords page = new PeerRequest.StoreRecords(place, records, attempt, asOf, compare);
        outstanding++;
        local.node()
                .peers()
                .call(
                        exchange.peer(),
                        page,
                        exchange.side.config().callTimeout(),
                        reply -> answered(records, reply),
                        failure -> {
                            exchange.problems.notTaken("the peer did not answer: " + failure);
                            peerHoldsTheSame = false;
                            settle();
                        });
    }

    private void answered(List<KeyedObject> records, PeerReply reply) {
        if (reply instanceof PeerReply.RecordsStored stored) {
            strain = strain.plus(stored.strain());
            peerHoldsTheSame &= !stored.holdsOther();
            stored.refused().headMap(records.size()).forEach((position, why) -> refused(records.get(position), why));
        } else if (reply instanceof PeerReply.Refused all) {
            records.forEach(record -> refused(record, all.refusal()));
        } else {
            peerHoldsTheSame = false;
        }
        settle();
    }

    private void refused(KeyedObject record, PeerReply.Refusal why) {
        if (why == PeerReply.Refusal.OVERLOADED) {
            refusedForNow.add(record);
        } else {
            exchange.problems.refusedThere(local.lifetimes().isDeletion(record.key(), record.object()), why);
            peerHoldsTheSame = false;
        }
    }

    private void settle() {
        Check.state(outstanding > 0, "more pages were answered than sent");
        if (--outstanding > 0 || exchange.hasEnded()) {
            return;
        }
        if (refusedForNow.isEmpty()) {
            listener.pushed(bytes, strain, peerHoldsTheSame);
            return;
        }
        exchange.whenLessBusy("the peer's storage is overloaded", () -> {
            List<KeyedObject> again = List.copyOf(refusedForNow);
            refusedForNow.clear();
            send(again);
        });
    }
}
