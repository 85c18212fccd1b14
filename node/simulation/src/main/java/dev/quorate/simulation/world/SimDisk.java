package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.LoneNote;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.topology.RestoredRing;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The durable data on one machine's disk, which survives processes. */
public final class SimDisk {
    private final EnumMap<Table, TreeMap<Bytes, Bytes>> synced = new EnumMap<>(Table.class);
    private final List<SimDamagedBlock> damagedBlocks = new ArrayList<>();
    private long lsn;
    private int starts;
    private long boot;
    private boolean hadSeveralLoops;
    private boolean declaredOldCopy;
    private boolean snapshot;
    private @Nullable RingState admitted;

    public SimDisk() {
        for (Table table : Table.values()) {
            synced.put(table, new TreeMap<>());
        }
    }

    /** A copy of the whole disk, with its identity file. */
    SimDisk copy() {
        SimDisk copy = new SimDisk();
        synced.forEach((table, content) -> copy.table(table).putAll(content));
        copy.lsn = lsn;
        copy.starts = starts;
        copy.boot = boot;
        copy.admitted = admitted;
        copy.hadSeveralLoops = hadSeveralLoops;
        return copy;
    }

    public TreeMap<Bytes, Bytes> table(Table table) {
        TreeMap<Bytes, Bytes> content = synced.get(table);
        if (content == null) {
            throw new IllegalStateException("no table " + table);
        }
        return content;
    }

    private List<Storage.Entry> meta() {
        return table(Table.META).entrySet().stream()
                .map(entry -> new Storage.Entry(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Empty for a founder that still has the ring of its files. */
    Optional<RingState> ring() {
        return RestoredRing.storedIn(meta()).or(() -> Optional.ofNullable(admitted));
    }

    /** What a server rescues from this disk before it sets the data aside. */
    List<StoredRecord> loneWrites() {
        return LoneNote.in(meta()).stream()
                .flatMap(note -> table(Table.DATA).values().stream()
                        .map(new RecordCodec()::decode)
                        .flatMap(record -> Stream.ofNullable(note.writesIn(record))))
                .toList();
    }

    void apply(WriteBatch batch, long lastLsn) {
        batch.changes().forEach(change -> change(table(change.table()), change));
        lsn = lastLsn;
    }

    static void change(TreeMap<Bytes, Bytes> table, WriteBatch.TableMutation change) {
        Bytes value = change.value();
        if (value != null && change.table().combining()) {
            value = LeafDelta.combine(table.get(change.key()), value);
        }
        if (value == null) {
            table.remove(change.key());
        } else {
            table.put(change.key(), value);
        }
    }

    List<SimDamagedBlock> damagedBlocks() {
        return damagedBlocks;
    }

    long lsn() {
        return lsn;
    }

    /** The number of this start, from 1, stored in the identity file. */
    int nextStart() {
        return ++starts;
    }

    /** Ensures that the next start has a greater number. */
    void startedAtLeast(long number) {
        starts = (int) Math.max(starts, number);
    }

    public long boot() {
        return boot;
    }

    void boot(long newBoot) {
        boot = newBoot;
    }

    /** The ring with which this disk took the place of a lost one; null if its node starts as a founder. */
    @Nullable
    RingState admitted() {
        return admitted;
    }

    void admitted(RingState ring) {
        admitted = ring;
    }

    /** Whether the operator has asked for a recovery that no process has begun yet. */
    boolean isDeclaredOldCopy() {
        return declaredOldCopy;
    }

    void declareOldCopy(boolean declared) {
        declaredOldCopy = declared;
    }

    /** Whether it is a copy that its node has to recognise by itself. */
    boolean isSnapshot() {
        return snapshot;
    }

    void markAsSnapshot() {
        snapshot = true;
    }

    boolean hadSeveralLoops() {
        return hadSeveralLoops;
    }

    void usedBySeveralLoops() {
        hadSeveralLoops = true;
    }
}
