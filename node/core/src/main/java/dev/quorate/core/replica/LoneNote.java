package dev.quorate.core.replica;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says from which write on a disk may hold the only copy of acknowledged writes, and picks those from its records (rules.md Y11).
 *
 * @param dot of the first such write. The node's later writes have higher ones, also after a restart
 * @param seconds its time since 2020. Each event loop counts its own dots, so an old write of a busy one may have a higher dot
 */
public record LoneNote(Dot dot, int seconds) {
    /** The note for the write in that record whose lowest dot is {@code first}. A retry notes a write that was made earlier. */
    static LoneNote of(Dot first, VersionedObject written, int nowSeconds) {
        long seconds = Math.min(nowSeconds, written.context().latestSeconds());
        for (Sibling sibling : written.siblings()) {
            if (sibling.dot().actor().equals(first.actor()) && sibling.dot().compareTo(first) >= 0) {
                seconds = Math.min(seconds, secondsOf(sibling.hybridTime()));
            }
        }
        return new LoneNote(first, (int) seconds);
    }

    /** The earliest note of any event loop among these entries of the table META. */
    public static Optional<LoneNote> in(List<Storage.Entry> meta) {
        return meta.stream()
                .filter(entry -> ShardEntries.LONE_NOTES.contains(entry.key()))
                .map(entry -> decode(entry.value()))
                .reduce(LoneNote::earlier);
    }

    /**
     * The record with only the writes that the node has made since; null if it has none. The other values may have been deleted and collected meanwhile, or
     * may still live, so the result neither has nor supersedes them. A counter keeps the shares to which the node may have added since,
     * and a base that it has written since.
     */
    public @Nullable StoredRecord writesIn(StoredRecord record) {
        VersionedObject object = record.object();
        if (object.context().latestSeconds() < seconds) {
            return null;
        }
        CounterState counter = object.counter();
        if (counter != null) {
            CounterState part = counter.withOnly(this::mayHaveGrown, base -> includes(base.dot(), base.hybridTime()));
            return part.equals(CounterState.EMPTY)
                    ? null
                    : new StoredRecord(
                            record.key(), part.toObject(object.context().latestSeconds()), null);
        }
        List<Sibling> own = object.siblings().stream().filter(this::includes).toList();
        if (own.isEmpty() || Ballots.areIn(object)) {
            return null;
        }
        CausalContext superseded = object.context();
        for (Sibling sibling : object.siblings()) {
            superseded = includes(sibling) ? superseded : superseded.without(sibling.dot());
        }
        return new StoredRecord(record.key(), VersionedObject.of(superseded, own), null);
    }

    private boolean includes(Sibling sibling) {
        return includes(sibling.dot(), sibling.hybridTime());
    }

    private boolean includes(Dot write, long hybridTime) {
        Actor writer = write.actor();
        return writer.cluster() == dot.actor().cluster()
                && writer.node() == dot.actor().node()
                && write.compareTo(dot) >= 0
                && secondsOf(hybridTime) >= seconds;
    }

    /** A process adds only to the shares that it has opened (rules.md N2). Their names have a share group in place of the cluster. */
    private boolean mayHaveGrown(Tally.Share share) {
        Actor writer = share.name().actor();
        return writer.node() == dot.actor().node()
                && Long.compareUnsigned(writer.boot(), dot.actor().boot()) >= 0;
    }

    private static long secondsOf(long hybridTime) {
        return Math.max(0, HybridClock.millisOf(hybridTime) / 1000 - Sibling.EPOCH_SECONDS);
    }

    LoneNote earlier(LoneNote other) {
        return new LoneNote(dot.compareTo(other.dot) <= 0 ? dot : other.dot, Math.min(seconds, other.seconds));
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(32);
        out.varint(dot.actor().cluster());
        out.varint(dot.actor().node());
        out.fixed64(dot.actor().boot());
        out.varint(dot.sequence());
        out.varint(seconds);
        return out.bytes();
    }

    static LoneNote decode(Bytes stored) {
        ByteReader in = new ByteReader(stored);
        Actor actor = new Actor((int) in.varint(), (int) in.varint(), in.fixed64());
        return new LoneNote(new Dot(actor, in.varint()), (int) in.varint());
    }
}
