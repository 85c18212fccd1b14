package dev.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.ObjectDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three replicas of a key make random writes, merge and restart. The laws hold for all states that they pass through. */
class MergingLawTest {
    private static final Key KEY = new Key(2, Bytes.utf8("k"));
    private static final int NOW = 100;

    private final VersionRules rules = new VersionRules((kept, dropped) -> {
        throw new AssertionError("a dot conflict of " + kept + " and " + dropped);
    });

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "COUNTER", "SET"})
    void mergeIsAJoinThatComparisonsAndDigestsAgreeWith(BucketType type) {
        ObjectDigest digest = new ObjectDigest(Bytes.owning(new byte[16]));
        Seeds.forEachSeed(300, seed -> {
            Random random = new Random(seed);
            List<VersionedObject> states = states(type, random);
            for (VersionedObject a : states) {
                VersionedObject b = states.get(random.nextInt(states.size()));
                VersionedObject c = states.get(random.nextInt(states.size()));
                VersionedObject both = rules.merge(a, b);
                assertThat(rules.merge(b, a)).isEqualTo(both);
                assertThat(rules.merge(both, c)).isEqualTo(rules.merge(a, rules.merge(b, c)));
                assertThat(rules.merge(both, a)).isSameAs(both);
                boolean same = a.siblings().equals(both.siblings());
                assertThat(rules.sameDots(a, both)).isEqualTo(same);
                assertThat(rules.relation(a, both))
                        .isEqualTo(same ? CausalContext.Relation.EQUAL : CausalContext.Relation.BEFORE);
                assertThat(digest.of(KeyHash.LOWEST, a) == digest.of(KeyHash.LOWEST, both))
                        .isEqualTo(same);
                VersionedObject decoded = VersionedObject.decode(both.encoded());
                assertThat(decoded.siblings()).isEqualTo(both.siblings());
                assertThat(decoded.counter()).isEqualTo(both.counter());
            }
        });
    }

    @Test
    void aFoldKeepsTheValueAndAbsorbsEveryEarlierState() {
        Seeds.forEachSeed(300, seed -> {
            Random random = new Random(seed);
            List<VersionedObject> states = states(BucketType.COUNTER, random);
            VersionedObject all = states.stream().reduce(rules::merge).orElseThrow();
            VersionedObject folded = rules.counters()
                    .fold(new StoredRecord(KEY, all, null), new Tally.Cut(random.nextInt(2), 1 + random.nextInt(30)))
                    .object();
            assertThat(VersionedObject.decode(folded.encoded()).counter().exactValue())
                    .isEqualTo(all.counter().exactValue());
            assertThat(folded.endSeconds()).isEqualTo(all.endSeconds());
            assertThat(states)
                    .allSatisfy(
                            earlier -> assertThat(rules.merge(earlier, folded)).isEqualTo(folded));
        });
    }

    @Test
    void changedBytesOfACounterAreRefusedOrCanonical() {
        Seeds.forEachSeed(1000, seed -> {
            Random random = new Random(seed);
            byte[] bytes = states(BucketType.COUNTER, random)
                    .get(20)
                    .siblings()
                    .get(0)
                    .value()
                    .toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(CounterState.decode(Bytes.owning(bytes))
                                .toObject(0)
                                .siblings()
                                .get(0)
                                .value())
                        .isEqualTo(Bytes.owning(bytes));
            } catch (MalformedException refused) {
                assertThat(refused.offset()).isBetween(0, bytes.length);
            }
        });
    }

    @Test
    void aCounterHasTheDocumentedBytes() {
        Tally added = new Tally(
                List.of(new Tally.Share(new Dot(new Actor(1, 2, 3), 4), 5, -6, 7, Sibling.NO_EXPIRY)),
                List.of(new Tally.Sum(1, 6, 8, 9)));
        assertThat(new CounterState(added, Tally.EMPTY)
                        .toObject(0)
                        .siblings()
                        .get(0)
                        .value()
                        .hex())
                .isEqualTo("0101020304050b0700" + "0101060812" + "0000");
    }

    @Test
    void aBaseHasTheDocumentedBytes() {
        Dot dot = new Dot(new Actor(1, 2, 3), 4);
        assertThat(hexOf(new CounterBase(5, dot, -6, Sibling.NO_EXPIRY)))
                .isEqualTo("00000000" + "00" + "0000000000000005" + "01020304" + "00" + "0b");
        assertThat(hexOf(CounterBase.empty(5, dot)))
                .isEqualTo("00000000" + "00" + "0000000000000005" + "01020304" + "01");
    }

    private static String hexOf(CounterBase base) {
        return CounterState.EMPTY
                .withBase(base)
                .toObject(0)
                .siblings()
                .get(0)
                .value()
                .hex();
    }

    List<VersionedObject> states(BucketType type, Random random) {
        StoredRecord[] replicas = new StoredRecord[3];
        int[] boots = new int[3];
        List<VersionedObject> states = new ArrayList<>();
        for (int step = 1; step <= 30; step++) {
            int at = random.nextInt(3);
            boots[at] += random.nextInt(4) / 3;
            replicas[at] = step > 1 && random.nextBoolean()
                    ? rules.merge(replicas[at], KEY, states.get(random.nextInt(states.size())))
                    : write(type, replicas[at], new Dot(new Actor(at % 2, at + 1, boots[at]), step), random);
            states.add(replicas[at].object());
        }
        return states;
    }

    private StoredRecord write(BucketType type, StoredRecord held, Dot dot, Random random) {
        boolean removes = random.nextInt(4) == 0;
        int expiry = removes || random.nextBoolean() ? Sibling.NO_EXPIRY : 2 * NOW + random.nextInt(3);
        int now = NOW + random.nextInt(5);
        if (type == BucketType.COUNTER && random.nextInt(4) == 0) {
            long time = rules.latest().timeOfWrite(held, CausalContext.EMPTY, random.nextInt(8));
            CounterBase base =
                    removes ? CounterBase.empty(time, dot) : new CounterBase(time, dot, random.nextLong(), expiry);
            return rules.counters().reset(held, KEY, base, now, now);
        }
        if (type == BucketType.COUNTER) {
            OptionalLong amount = removes ? OptionalLong.empty() : OptionalLong.of(random.nextLong());
            boolean ensures = expiry != Sibling.NO_EXPIRY && random.nextBoolean();
            return rules.counters()
                    .write(
                            held,
                            KEY,
                            new CounterRules.CounterWrite(removes, amount, dot, dot.sequence(), expiry, ensures),
                            now,
                            now);
        }
        Bytes value = Bytes.utf8("v" + random.nextInt(4));
        long time = rules.latest().timeOfWrite(held, CausalContext.EMPTY, random.nextInt(8));
        Sibling written = new Sibling(
                dot,
                time,
                removes ? Sibling.Content.TOMBSTONE : Sibling.Content.VALUE,
                removes ? Bytes.EMPTY : value,
                expiry,
                type == BucketType.LATEST);
        return type == BucketType.LATEST
                ? rules.putLatest(held, KEY, written, now)
                : updateSet(held, written, value, now, random);
    }

    /** The writes are attempts of three calls, and a third of them voids the earlier ones. */
    private StoredRecord updateSet(StoredRecord held, Sibling written, Bytes item, int now, Random random) {
        long call = 1 + random.nextInt(3);
        long time = 1 + written.dot().sequence();
        Sibling named =
                written.isValue() ? Sibling.item(written.dot(), time, item, written.expirySeconds(), call) : written;
        StoredRecord record = rules.updateSet(held, KEY, List.of(named), item::equals, now, now);
        return random.nextInt(3) == 0 ? rules.merge(record, KEY, RepetitionMarks.of(call, time - 1, now)) : record;
    }

    @Test
    void replicasKeepTheSameLatestMarksInAnyOrderOfMerges() {
        Seeds.forEachSeed(20, seed -> {
            Random random = new Random(seed);
            List<VersionedObject> marks = new ArrayList<>();
            for (int call = 1; call <= RepetitionMarks.KEPT + 50; call++) {
                marks.add(RepetitionMarks.of(call, 1 + random.nextInt(100), NOW));
            }
            marks.add(RepetitionMarks.of(1, 1000, NOW));
            VersionedObject all = marks.stream().reduce(rules::merge).orElseThrow();
            Collections.shuffle(marks, random);

            assertThat(marks.stream().reduce(rules::merge)).contains(all);
            assertThat(RepetitionMarks.count(all.context())).isEqualTo(RepetitionMarks.KEPT);
            assertThat(RepetitionMarks.lastVoidTime(all.context(), 1)).isEqualTo(1000);
            assertThat(marks)
                    .allSatisfy(mark -> assertThat(rules.merge(all, mark)).isSameAs(all));
        });
    }
}
