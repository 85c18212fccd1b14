package dev.quorate.core.coordination.write;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.StoredRecord.OwnInterval;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this shard has offered and not stored. Another owner may hold them, so a later write of the key must not cover their dots unless it
 * replaces them (rules.md O11). No write waits here. There is at most one offer for each admitted operation. Confined to the event loop.
 */
final class OpenOffers {
    private static final int CLOSED_KEYS = 1 << 12;

    /**
     * One offer.
     *
     * @param first the first of the dots that were minted for it
     * @param items by how many siblings it makes the record grow
     * @param bytes by how many bytes of values
     */
    record OpenOffer(Dot first, long call, VersionedObject object, int items, long bytes) {}

    /** The offers of one key, in the order of their dots. */
    private static final class OfKey {
        final ArrayDeque<OpenOffer> entries = new ArrayDeque<>(2);
        /** Null once a dot of the key from this one on was stored or given up. */
        @Nullable
        Dot untouchedFrom;

        int items;
        long bytes;
    }

    private final LocalReplica local;
    private final DotMint mint;
    // Only used for look-ups: its order is never visible.
    private final Map<KeyHash, OfKey> byKey = new HashMap<>();
    /**
     * The own intervals that begin below these sequence numbers are closed, by the last bits of the hash. Keys that share an entry only get one more
     * interval in their contexts. Empty until the first offer is given up.
     */
    private long[] closedBelow = new long[0];

    private long closedInBoot;

    OpenOffers(LocalReplica local, DotMint mint) {
        this.local = local;
        this.mint = mint;
        local.node().metrics().gauge("offered_keys", "Keys with an offer that no owner has taken yet", byKey::size);
    }

    void open(KeyHash hash, OpenOffer entry) {
        OfKey offers = byKey.get(hash);
        if (offers == null) {
            offers = new OfKey();
            offers.untouchedFrom = entry.first;
            byKey.put(hash, offers);
        }
        offers.entries.add(entry);
        offers.items += entry.items;
        offers.bytes += entry.bytes;
    }

    /** All owners that got the offer have refused it, so its dots are nowhere. */
    void refused(KeyHash hash, OpenOffer entry) {
        remove(hash, entry);
    }

    /** An owner may have stored the offer, and this node will not. */
    void givenUp(KeyHash hash, OpenOffer entry) {
        remove(hash, entry).untouchedFrom = null;
        if (closedBelow.length == 0 || closedInBoot != mint.boot()) {
            closedBelow = new long[CLOSED_KEYS];
            closedInBoot = mint.boot();
        }
        closedBelow[indexOf(hash)] = mint.peek().sequence();
    }

    /** This node stores the offer in a record that has this own interval. Returns the interval that the record has from now on. */
    OwnInterval stored(KeyHash hash, OpenOffer entry, @Nullable OwnInterval own) {
        OfKey offers = remove(hash, entry);
        Dot untouched = offers.untouchedFrom;
        offers.untouchedFrom = null;
        if (own != null && isOpen(hash, own)) {
            return own;
        }
        // The record may have been removed with a later dot in it. Then only dots that are yet to be minted are safe.
        Dot from = untouched != null && untouched.actor().boot() == mint.boot() ? untouched : mint.peek();
        return new OwnInterval(from.actor().boot(), from.sequence());
    }

    /** This node stores a write of the key that it has not offered. */
    void bypassed(KeyHash hash) {
        OfKey offers = find(hash);
        if (offers != null) {
            offers.untouchedFrom = null;
        }
    }

    private OfKey remove(KeyHash hash, OpenOffer entry) {
        OfKey offers = byKey.get(hash);
        if (offers == null || !offers.entries.removeFirstOccurrence(entry)) {
            throw new IllegalStateException("an offer has ended twice");
        }
        offers.items -= entry.items;
        offers.bytes -= entry.bytes;
        if (offers.entries.isEmpty()) {
            byKey.remove(hash);
        }
        return offers;
    }

    private @Nullable OfKey find(KeyHash hash) {
        return byKey.isEmpty() ? null : byKey.get(hash);
    }

    boolean hasCall(KeyHash hash, long call) {
        OfKey offers = find(hash);
        return offers != null && offers.entries.stream().anyMatch(entry -> entry.call == call);
    }

    /** What a write of siblings covers if it replaces the open offers. It includes what they replace, which this node's record may lack. */
    CausalContext context(KeyHash hash) {
        OfKey offers = find(hash);
        // Each of them covers the earlier ones.
        return offers == null
                ? CausalContext.EMPTY
                : offers.entries.getLast().object.context();
    }

    /**
     * The record from which a write is built. Its own interval claims no dot that an owner may hold and this record lacks.
     *
     * @param replacesOffers whether the write may cover the open offers
     */
    @Nullable
    StoredRecord basis(KeyHash hash, @Nullable StoredRecord held, boolean replacesOffers) {
        OwnInterval own = held == null ? null : held.own();
        // The own interval of a counter names its open shares, and claims no dots.
        if (held == null
                || own == null
                || own.boot() != mint.boot()
                || held.object().counter() != null) {
            return held;
        }
        if (!isOpen(hash, own)) {
            return new StoredRecord(held.key(), held.object(), null, held.hints());
        }
        OfKey offers = replacesOffers ? null : find(hash);
        if (offers == null) {
            return held;
        }
        // Joining the intervals before the first open offer keeps the context of a busy key short.
        Dot first = offers.entries.getFirst().first;
        VersionedObject object = first.actor().boot() == own.boot() && own.from() < first.sequence()
                ? held.object().covering(first.actor(), own.from(), first.sequence() - 1, local.nowSeconds())
                : held.object();
        return new StoredRecord(held.key(), object, null, held.hints());
    }

    /** The record of a write that is stored at once, with the own interval that {@link #basis} has only hidden from it. */
    StoredRecord withOwnInterval(KeyHash hash, @Nullable StoredRecord held, StoredRecord built) {
        OwnInterval own = held == null ? null : held.own();
        return own == null || find(hash) == null || !isOpen(hash, own)
                ? built
                : new StoredRecord(built.key(), built.object(), own, built.hints());
    }

    private boolean isOpen(KeyHash hash, OwnInterval own) {
        return own.boot() == mint.boot()
                && (closedBelow.length == 0 || closedInBoot != own.boot() || own.from() >= closedBelow[indexOf(hash)]);
    }

    private static int indexOf(KeyHash hash) {
        return (int) hash.low() & CLOSED_KEYS - 1;
    }

    /** Whether the object could exceed one of these limits if the open offers are taken. */
    boolean mayExceed(KeyHash hash, VersionedObject object, int items, long bytes) {
        OfKey offers = find(hash);
        return offers != null
                && (object.siblingCount() + offers.items > items || object.valueBytes() + offers.bytes > bytes);
    }

    /** That context with those of all open offers. */
    CausalContext unitedWith(KeyHash hash, CausalContext context) {
        OfKey offers = find(hash);
        return offers == null
                ? context
                : offers.entries.stream().map(entry -> entry.object.context()).reduce(context, CausalContext::union);
    }

    /** The object as it will be if the open offers are taken. */
    VersionedObject mergedInto(KeyHash hash, VersionedObject object) {
        VersionedObject merged = object;
        OfKey offers = find(hash);
        if (offers != null) {
            for (OpenOffer entry : offers.entries) {
                merged = local.versions().merge(merged, entry.object);
            }
        }
        return merged;
    }
}
