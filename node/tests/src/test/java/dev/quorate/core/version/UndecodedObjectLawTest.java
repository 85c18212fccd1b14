package dev.quorate.core.version;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.ObjectDigest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** What a node does with the bytes of an object alone gives the results that its decoded form gives. */
class UndecodedObjectLawTest {
    private static final Key KEY = new Key(1, Bytes.utf8("key"));
    private static final Bytes SEED = Bytes.utf8("0123456789abcdef");

    private final VersionRules rules = new VersionRules((kept, dropped) -> {});
    private final RecordCodec codec = new RecordCodec();

    /** Objects with siblings, expiries, the calls of a set, a latest value and a counter. */
    private static List<VersionedObject> objects(long seed) {
        Random random = new Random(seed);
        VersionedObject plain = new AnyVersions(seed).object();
        List<VersionedObject> objects = new ArrayList<>(List.of(plain));
        objects.add(plain.map(sibling -> sibling.isValue()
                ? new Sibling(
                        sibling.dot(),
                        1,
                        Sibling.Content.VALUE,
                        sibling.value(),
                        1 + random.nextInt(999),
                        false,
                        random.nextInt(3),
                        random.nextInt(3))
                : sibling));
        for (BucketType type : List.of(BucketType.LATEST, BucketType.COUNTER)) {
            List<VersionedObject> states = new MergingLawTest().states(type, random);
            objects.add(states.get(states.size() - 1));
        }
        return objects;
    }

    /** An equal object whose bytes are not known. */
    private static VersionedObject rebuilt(VersionedObject object) {
        return VersionedObject.of(object.context(), object.siblings());
    }

    @Test
    void aStoredRecordIsSentWithoutBeingDecoded() {
        forEachSeed(
                500,
                seed -> objects(seed).forEach(object -> {
                    VersionedObject stored = codec.decode(codec.encode(new StoredRecord(KEY, object, null)), KEY)
                            .object();

                    assertThat(stored.encoded()).isEqualTo(object.encoded());
                    assertThat(stored.valueBytes())
                            .isEqualTo(object.siblings().stream()
                                    .mapToLong(sibling -> sibling.value().length())
                                    .sum());
                    assertThat(stored.isDecoded()).isFalse();
                    assertThat(stored.siblings()).isEqualTo(object.siblings());
                }));
    }

    @Test
    void equalBytesMergeLikeTheirObjectsWithoutBeingDecoded() {
        forEachSeed(
                500,
                seed -> objects(seed).forEach(object -> {
                    VersionedObject one = VersionedObject.decode(object.encoded());
                    VersionedObject other =
                            VersionedObject.decode(Bytes.owning(object.encoded().toByteArray()));

                    assertThat(rules.merge(one, other).encoded())
                            .isEqualTo(rules.merge(rebuilt(object), rebuilt(object))
                                    .encoded());
                    assertThat(rules.isStale(other, one)).isEqualTo(rules.isStale(rebuilt(object), rebuilt(object)));
                    assertThat(one.isDecoded() || other.isDecoded()).isFalse();
                }));
    }

    @Test
    void changedBytesAreRefusedAtOnceOrAreTheEncodingOfWhatTheyDecodeTo() {
        forEachSeed(500, seed -> {
            Random random = new Random(seed);
            for (VersionedObject object : objects(seed)) {
                for (int i = 0; i < 100; i++) {
                    byte[] changed = object.encoded().toByteArray();
                    changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                    assertRefusedOrCanonical(Bytes.owning(changed));
                }
            }
        });
    }

    private static void assertRefusedOrCanonical(Bytes bytes) {
        VersionedObject taken;
        try {
            taken = VersionedObject.decode(bytes);
        } catch (MalformedException refused) {
            return;
        }
        CausalContext read = taken.context();
        CausalContext united = CausalContext.EMPTY;
        for (int entry = 0; entry < read.entryCount(); entry++) {
            boolean[] others = new boolean[read.entryCount()];
            Arrays.fill(others, true);
            others[entry] = false;
            united = united.union(read.withoutEntries(others, others.length - 1));
        }
        assertThat(VersionedObject.of(united, taken.siblings()).encoded()).isEqualTo(bytes);
    }

    @Test
    void aRecordSharesTheExpectedKeyOnlyIfThatIsItsOwn() {
        Bytes stored = codec.encode(new StoredRecord(KEY, new AnyVersions(1).object(), null));

        assertThat(codec.decode(stored, KEY).key()).isSameAs(KEY);
        for (Key other : List.of(
                new Key(2, KEY.bytes()),
                new Key(1, Bytes.utf8("kez")),
                new Key(1, Bytes.utf8("ke")),
                new Key(1, Bytes.utf8("keys")))) {
            assertThat(codec.decode(stored, other).key()).isEqualTo(KEY);
        }
    }

    /** Nodes of all releases compare these digests. */
    @Test
    void theDigestIsTheHashOfTheDocumentedBytes() {
        ObjectDigest digests = new ObjectDigest(SEED);
        forEachSeed(500, seed -> {
            KeyHash hash = new KeyHash(seed * 0x9e3779b97f4a7c15L, ~seed);
            List<VersionedObject> objects = objects(seed);
            objects.add(withSiblings((int) Math.floorMod(seed, 20L)));
            for (VersionedObject object : objects) {
                assertThat(digests.of(hash, VersionedObject.decode(object.encoded())))
                        .isEqualTo(
                                new SipHash(SEED).hash(digested(hash, object)).high());
            }
        });
    }

    private static VersionedObject withSiblings(int count) {
        Actor actor = new Actor(1, 2, -3);
        List<Sibling> siblings = new ArrayList<>();
        for (int sequence = 1; sequence <= count; sequence++) {
            siblings.add(
                    new Sibling(new Dot(actor, sequence), 7, Sibling.Content.VALUE, Bytes.utf8("v" + sequence), 99));
        }
        return VersionedObject.of(CausalContext.EMPTY.withInterval(actor, 1, 20, 5), siblings);
    }

    private static byte[] digested(KeyHash hash, VersionedObject object) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 14).putLong(hash.high()).putLong(hash.low());
        for (Sibling sibling : object.siblings()) {
            if (object.counter() != null) {
                bytes.put(sibling.value().toByteArray());
                break;
            }
            Actor actor = sibling.dot().actor();
            CRC32C crc = new CRC32C();
            crc.update(sibling.value().toByteArray());
            bytes.putInt(actor.cluster())
                    .putInt(actor.node())
                    .putLong(actor.boot())
                    .putLong(sibling.dot().sequence());
            bytes.put((byte) sibling.kind().ordinal()).putInt((int) crc.getValue());
            if (sibling.expires()) {
                bytes.putInt(sibling.expirySeconds());
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }
}
