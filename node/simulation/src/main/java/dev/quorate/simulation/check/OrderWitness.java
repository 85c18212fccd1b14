package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimDisk;
import dev.quorate.simulation.world.SimProcess;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the records of buckets that have a separator. It divides and hashes their keys by itself, so that it does not share a mistake of the nodes.
 *
 * <ul>
 *   <li>I50: a record lies under the first 4 bytes of its group's hash and the last 12 of its key's
 *   <li>I51: after each crash and at the end, every record that should be listed has its entry in the table {@code order}, and only damage leaves any other
 *   <li>I52: each summary that a node keeps has the digest of the records in its span
 * </ul>
 */
final class OrderWitness {
    private static final int GROUP_BYTES = 4;
    private static final int HEAD_END = KeyHash.LENGTH + 480;

    private final RecordCodec codec = new RecordCodec();
    private final SimCluster cluster;
    private final KeyHasher hasher;
    private final Findings findings;
    // By hash, the hash of the group and the sort key of each grouped record that any machine has stored.
    private final Map<Bytes, Bytes> entries = new TreeMap<>();
    // The hashes of those that are entries of an index, whose listing depends on their state.
    private final Set<Bytes> ofIndexes = new TreeSet<>();
    // The entries whose record any machine has lost to damage. Disks are copied between machines.
    private final Set<Bytes> bereaved = new TreeSet<>();

    OrderWitness(SimCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.hasher = new KeyHasher(cluster.settings().hashSeed());
        this.findings = findings;
    }

    void committing(SimProcess process, WriteBatch batch) {
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() != Table.DATA) {
                continue;
            }
            Bytes record = change.value();
            if (record == null && process.storage().wasReadDamaged(change.key())) {
                lost(List.of(change.key()));
            } else if (record != null && cluster.ring().hasSeparators() && !entries.containsKey(change.key())) {
                stored(process.name().toString(), change.key(), codec.decode(record));
            }
        }
    }

    private void stored(String node, Bytes at, StoredRecord record) {
        Key key = record.key();
        Bytes separator = cluster.ring().separatorOf(key);
        if (separator.isEmpty()) {
            return;
        }
        byte[] name = key.bytes().unsafeArray();
        int end = 1;
        while (name[end - 1] != separator.at(0)) {
            end++;
        }
        Bytes group = hasher.hash(new Key(key.bucketId(), Bytes.owning(Arrays.copyOf(name, end))))
                .toBytes();
        byte[] expected = hasher.hash(key).toBytes().toByteArray();
        System.arraycopy(group.unsafeArray(), 0, expected, 0, GROUP_BYTES);
        if (!Arrays.equals(expected, at.unsafeArray())) {
            findings.violated(
                    "I50",
                    key.bytes().utf8(),
                    node + " stores it under " + at.hex() + ", not " + KeyHash.fromBytes(Bytes.owning(expected)));
        }
        entries.put(at, group.concat(Bytes.owning(Arrays.copyOfRange(name, end, name.length))));
        if (IndexEntry.isEntry(record.object())) {
            ofIndexes.add(at);
        }
    }

    /** The key in the table for a group's hash that is followed by a sort key. */
    private static Bytes keyInTable(Bytes entry) {
        if (entry.length() <= HEAD_END) {
            return entry;
        }
        byte[] whole = entry.unsafeArray();
        Bytes hash = new SipHash(Bytes.owning(Arrays.copyOf(whole, KeyHash.LENGTH)))
                .hash(Arrays.copyOfRange(whole, KeyHash.LENGTH, whole.length))
                .toBytes();
        byte[] key = Arrays.copyOf(whole, WriteBatch.MAX_KEY_LENGTH);
        System.arraycopy(hash.unsafeArray(), 0, key, HEAD_END, key.length - HEAD_END);
        return Bytes.owning(key);
    }

    /** Damage has removed the records with these hashes, which leaves their entries behind. */
    void lost(List<Bytes> hashes) {
        hashes.stream()
                .filter(entries::containsKey)
                .map(entries::get)
                .map(OrderWitness::keyInTable)
                .forEach(bereaved::add);
    }

    /** Checks what a crash has left on a disk. */
    void starting(int machine, SimDisk disk) {
        if (disk.boot() == 0) {
            // A restored disk has records that no machine of this cluster has stored.
            disk.table(Table.DATA).forEach((at, record) -> stored("n" + machine, at, codec.decode(record)));
        }
        compare(
                "n" + machine + " starts",
                disk.table(Table.DATA),
                disk.table(Table.ORDER).keySet());
    }

    /** Call between two tasks, or at an answer. */
    void checkSpans(SimProcess process) {
        Map<Bytes, Bytes> records = process.storage().content(Table.DATA);
        for (Shard shard : process.core().shards()) {
            shard.replica().records().order().spans().forEach((group, span) -> {
                if (digestOf(records, group, span.range()).stream().anyMatch(digest -> digest != span.digest())) {
                    findings.violated("I52", group.toString(), process.name() + " keeps a wrong " + span);
                }
            });
        }
    }

    /** Empty if a record is damaged, which its summary need not be. */
    private OptionalLong digestOf(Map<Bytes, Bytes> records, KeyHash group, Storage.KeyRange sortKeys) {
        ObjectDigest digests = new ObjectDigest(cluster.settings().hashSeed());
        long digest = 0;
        for (Map.Entry<Bytes, Bytes> entry : entries.entrySet()) {
            byte[] at = entry.getValue().unsafeArray();
            Bytes record = records.get(entry.getKey());
            if (record != null
                    && KeyHash.fromBytes(Bytes.owning(Arrays.copyOf(at, KeyHash.LENGTH)))
                            .equals(group)
                    && sortKeys.contains(Bytes.owning(Arrays.copyOfRange(at, KeyHash.LENGTH, at.length)))) {
                try {
                    digest ^= digests.of(
                            KeyHash.fromBytes(entry.getKey()),
                            codec.decode(record).object());
                } catch (CorruptRecordException damaged) {
                    return OptionalLong.empty();
                }
            }
        }
        return OptionalLong.of(digest);
    }

    void finish() {
        for (SimProcess process : cluster.serving()) {
            checkSpans(process);
            compare(
                    process.name() + " ends",
                    process.storage().content(Table.DATA),
                    process.storage().content(Table.ORDER).keySet());
        }
    }

    private void compare(String moment, Map<Bytes, Bytes> records, Set<Bytes> listed) {
        Set<Bytes> surplus = new TreeSet<>(listed);
        records.forEach((hash, record) -> {
            Bytes entry = entries.get(hash);
            if (entry == null) {
                return;
            }
            try {
                if ((!ofIndexes.contains(hash) || OrderTable.isListed(codec.decode(record)))
                        && !surplus.remove(keyInTable(entry))) {
                    findings.violated("I51", hash.hex(), moment + " with a record that has no entry");
                }
            } catch (CorruptRecordException damaged) {
                // It may have been live or deleted.
                surplus.remove(keyInTable(entry));
            }
        });
        surplus.removeAll(bereaved);
        surplus.forEach(entry -> findings.violated("I51", entry.hex(), moment + " with an entry that no record needs"));
    }
}
