package dev.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.StoredRecord.OwnInterval;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Contexts and objects come from peers, tokens from clients, records from disks. */
class VersionFuzzTest {
    private static final Key KEY = new Key(1, Bytes.utf8("key"));
    private static final KeyHash HASH = new KeyHash(0x0123_4567_89ab_cdefL, 7);

    private static List<byte[]> encodings(Function<AnyVersions, Bytes> encoding) {
        return LongStream.rangeClosed(1, 30)
                .mapToObj(seed -> encoding.apply(new AnyVersions(seed)).toByteArray())
                .toList();
    }

    @Test
    void contexts() throws Exception {
        Fuzzing.of(bytes -> CausalContext.decode(Bytes.owning(bytes)).describe(), MalformedException.class)
                .from(encodings(any -> any.context().encoded()));
    }

    @Test
    void objects() throws Exception {
        VersionRules rules = new VersionRules((kept, dropped) -> {});
        VersionedObject held = new AnyVersions(99).object();
        Fuzzing.of(
                        bytes -> {
                            VersionedObject object = VersionedObject.decode(Bytes.owning(bytes));
                            // All decoded objects can be merged.
                            rules.merge(held, rules.merge(object, held)).encoded();
                        },
                        MalformedException.class)
                .from(encodings(any -> any.object().encoded()));
    }

    @Test
    void latestValuesAndCounters() throws Exception {
        VersionRules rules = new VersionRules((kept, dropped) -> {});
        List<VersionedObject> valid = new ArrayList<>(new MergingLawTest().states(BucketType.LATEST, new Random(1)));
        for (VersionedObject counter : new MergingLawTest().states(BucketType.COUNTER, new Random(1))) {
            valid.add(rules.counters()
                    .fold(new StoredRecord(KEY, counter, null), new Tally.Cut(0, 10))
                    .object());
        }
        Fuzzing.of(
                        bytes -> {
                            VersionedObject object = VersionedObject.decode(Bytes.owning(bytes));
                            VersionedObject held = valid.get(object.counter() == null ? 0 : valid.size() - 1);
                            rules.readContext(rules.merge(held, rules.merge(object, held)));
                            rules.relation(object, held);
                        },
                        MalformedException.class)
                .from(valid.stream()
                        .map(object -> object.encoded().toByteArray())
                        .toList());
    }

    @Test
    void scanTokens() throws Exception {
        ScanToken tokens = new ScanToken(Bytes.owning(new byte[16]));
        Bytes scan = Bytes.utf8("scan");
        byte[] valid = tokens.seal(scan, HASH).toByteArray();
        Fuzzing.of(bytes -> assertThat(tokens.open(scan, Bytes.owning(bytes)))
                        .isEqualTo(Arrays.equals(bytes, valid) ? HASH : null))
                .from(List.of(valid));
    }

    @Test
    void tokens() throws Exception {
        ContextToken tokens = new ContextToken(Bytes.owning(new byte[16]));
        Fuzzing.of(bytes -> tokens.open(KEY, HASH, Bytes.owning(bytes)), InvalidContextException.class)
                .sealedBy(damaged -> {
                    byte[] signed = damaged.clone();
                    if (signed.length >= ContextToken.HEADER) {
                        tokens.sign(HASH, signed);
                    }
                    return signed;
                })
                .from(encodings(any -> tokens.seal(KEY, HASH, any.context())));
    }

    @Test
    void records() throws Exception {
        RecordCodec codec = new RecordCodec();
        List<byte[]> valid = new ArrayList<>(encodings(any -> codec.encode(new StoredRecord(KEY, any.object(), null))));
        StoredRecord hinted = new StoredRecord(KEY, new AnyVersions(5).object(), new OwnInterval(3, 1))
                .withHint(new NodeId(2), 77)
                .withHint(new NodeId(9), 78);
        valid.add(codec.encode(hinted).toByteArray());
        Fuzzing.of(bytes -> codec.decode(Bytes.owning(bytes)), CorruptRecordException.class)
                .sealedBy(VersionFuzzTest::withChecksum)
                .from(valid);
    }

    private static byte[] withChecksum(byte[] record) {
        if (record.length < 6) {
            return record;
        }
        byte[] sealed = record.clone();
        CRC32C crc = new CRC32C();
        crc.update(sealed, 1, 1);
        crc.update(sealed, 6, sealed.length - 6);
        BigEndian.putInt(sealed, 2, (int) crc.getValue());
        return sealed;
    }
}
