package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.kv.v1.MergedValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The other languages are held to the same bytes by the conformance suite. */
class MergedValuesLawTest {
    private static final MergedValue EMPTY =
            MergedValue.newBuilder().setKind(MergedValue.Kind.KIND_MAP).build();

    /** Few names, values and times, so that equal stamps are common. */
    private static MergedValue edited(MergedValue value, Random random) {
        for (int edits = random.nextInt(6); edits > 0; edits--) {
            Map<String, String> wanted = new HashMap<>(MergedValues.live(value));
            wanted.compute(
                    "n" + random.nextInt(4),
                    (name, old) -> random.nextBoolean() ? null : "v".repeat(random.nextInt(3)));
            value = MergedValues.changed(value, Set.of(), wanted, random.nextInt(4));
            assertThat(MergedValues.live(value)).isEqualTo(wanted);
        }
        return value;
    }

    private static MergedValue join(MergedValue... values) {
        return MergedValues.join(List.of(values));
    }

    @Test
    void joiningIsCommutativeAssociativeAndIdempotentAndKeepsLaterChanges() {
        for (long seed = 0; seed < SeedCount.scaled(2_000); seed++) {
            Random random = new Random(seed);
            MergedValue base = edited(EMPTY, random);
            MergedValue a = edited(base, random);
            MergedValue b = edited(base, random);
            MergedValue c = edited(base, random);

            assertThat(join(a, b)).as("seed %d", seed).isEqualTo(join(b, a));
            assertThat(join(join(a, b), c)).as("seed %d", seed).isEqualTo(join(a, join(b, c)));
            assertThat(join(a, a, base)).as("seed %d", seed).isEqualTo(a);
        }
    }

    /** One side removes long names at any pace, while the other only changes a name of its own. */
    @Test
    @Tag("full")
    void aRemovedNameNeverReturnsUnnoticed() {
        int conflicts = 0;
        for (long seed = 0; seed < SeedCount.scaled(500); seed++) {
            Random random = new Random(seed);
            Map<String, String> wanted = new HashMap<>();
            for (int name = 0; name < 6; name++) {
                wanted.put(Integer.toString(name).repeat(1500), "v");
            }
            MergedValue removing = MergedValues.changed(EMPTY, Set.of(), wanted, 1);
            Map<String, String> withOwn = new HashMap<>(wanted);
            withOwn.put("own", "v");
            MergedValue other = MergedValues.changed(removing, Set.of(), withOwn, 2);
            Set<String> removed = new HashSet<>();
            long nowMicros = 2;
            for (int step = 0; step < 6; step++) {
                nowMicros += random.nextInt(60_000_000);
                removed.add(Integer.toString(random.nextInt(6)).repeat(1500));
                wanted.keySet().removeAll(removed);
                removing = MergedValues.changed(removing, Set.of(), wanted, nowMicros);

                Set<String> inDoubt = MergedValues.inDoubt(List.of(removing, other));
                Set<String> back =
                        new HashSet<>(MergedValues.live(join(removing, other)).keySet());
                back.retainAll(removed);
                assertThat(inDoubt.containsAll(back)).as("seed %d", seed).isTrue();
                assertThat(inDoubt.isEmpty() || nowMicros > 120_000_000)
                        .as("seed %d", seed)
                        .isTrue();
                conflicts += back.size();
            }
        }
        assertThat(conflicts).isPositive();
    }

    @Test
    void aCounterFromBeforeItsDeleteIsAConflict() {
        MergedValue.Kind kind = MergedValue.Kind.KIND_COUNTER;
        MergedValue old =
                MergedValues.changed(MergedValue.newBuilder().setKind(kind).build(), Set.of(), Map.of("w", "5"), 1);
        MergedValue deleted = MergedValues.deleted(old);
        MergedValue unknown = MergedValues.unknownDelete(kind, Instant.ofEpochMilli(1), List.of());
        MergedValue fresh = MergedValues.changed(unknown, Set.of(), Map.of("w", "1"), 2);

        for (MergedValue other : List.of(deleted, unknown, fresh)) {
            assertThat(MergedValues.inDoubt(List.of(old, other))).containsExactly("w");
        }
        assertThat(MergedValues.inDoubt(List.of(fresh, deleted))).isEmpty();
    }

    @Test
    void anUnknownDeleteDoubtsALaterStampUnlessTheMapBeganAfterIt() {
        Instant time = Instant.ofEpochMilli(1);
        // The forgotten stamp, the time of the write, and the number of names in doubt.
        for (int[] row : new int[][] {{0, 0, 1}, {1000, 0, 0}, {1001, 1, 0}, {1001, 0, 1}}) {
            MergedValue base = EMPTY.toBuilder().setForgottenStamp(row[0]).build();
            MergedValue ahead = MergedValues.changed(base, Set.of(), Map.of("x", "v"), 2000);
            Sibling<MergedValue> sibling = new Sibling<>(ahead, "a", Instant.EPOCH.plusNanos(1000L * row[1]));
            MergedValue delete = MergedValues.unknownDelete(EMPTY.getKind(), time, List.of(sibling));

            assertThat(MergedValues.inDoubt(List.of(ahead, delete))).hasSize(row[2]);
        }
    }

    @Test
    void aMapThatBeganAfterADeleteDoubtsTheOlderMapsOfTheNextMinute() {
        Instant time = Instant.ofEpochMilli(1);
        MergedValue deleted = MergedValues.unknownDelete(EMPTY.getKind(), time, List.of());
        Sibling<MergedValue> created =
                new Sibling<>(MergedValues.changed(deleted, Set.of(), Map.of("new", "v"), 1500), "c", time);
        for (MergedValue base : List.of(EMPTY, deleted)) {
            for (int seconds : new int[] {0, 60, 61}) {
                MergedValue ahead = MergedValues.changed(base, Set.of(), Map.of("x", "v"), 2000);
                List<Sibling<MergedValue>> siblings =
                        List.of(created, new Sibling<>(ahead, "a", time.plusSeconds(seconds)));

                assertThat(MergedValues.inDoubt(MergedValues.toMerge(EMPTY.getKind(), siblings, null)))
                        .isEqualTo(base.equals(EMPTY) && seconds <= 60 ? Set.of("x") : Set.of());
            }
        }
    }

    @Test
    void aDeleteDoubtsNoNewValueThatIsWrittenOverFiveMinutesLater() {
        MergedValue.Kind kind = MergedValue.Kind.KIND_COUNTER;
        MergedValue counter =
                MergedValues.changed(MergedValue.newBuilder().setKind(kind).build(), Set.of(), Map.of("w", "5"), 1);
        Instant time = Instant.ofEpochMilli(1);
        Sibling<MergedValue> tombstone = new Sibling<>(MergedValues.deleted(counter), "t", time);
        for (int seconds : new int[] {300, 301}) {
            Instant written = time.plusSeconds(seconds);
            Sibling<MergedValue> sums = new Sibling<>(counter, "v", written);
            Sibling<MergedValue> newName =
                    new Sibling<>(MergedValues.changed(EMPTY, Set.of(), Map.of("w", "v"), 2000), "v", written);
            Sibling<MergedValue> oldName =
                    new Sibling<>(MergedValues.changed(EMPTY, Set.of(), Map.of("w", "v"), 1), "v", written);

            assertThat(List.of(
                            MergedValues.toMerge(kind, List.of(sums), time),
                            MergedValues.toMerge(kind, List.of(tombstone, sums), null),
                            MergedValues.toMerge(EMPTY.getKind(), List.of(newName), time)))
                    .extracting(MergedValues::inDoubt)
                    .containsOnly(seconds == 300 ? Set.of("w") : Set.of());
            assertThat(MergedValues.inDoubt(MergedValues.toMerge(EMPTY.getKind(), List.of(oldName), time)))
                    .containsExactly("w");
        }
    }

    @Test
    void aCounterThatIsOlderThanItsDeleteIsAConflictHoweverLateItsUpdate() {
        MergedValue.Kind kind = MergedValue.Kind.KIND_COUNTER;
        Instant time = Instant.ofEpochSecond(2);
        MergedValue counter =
                MergedValues.changed(MergedValue.newBuilder().setKind(kind).build(), Set.of(), Map.of("w", "5"), 1);
        Sibling<MergedValue> tombstone = new Sibling<>(MergedValues.deleted(counter), "t", time);
        Sibling<MergedValue> late = new Sibling<>(counter, "v", Instant.ofEpochSecond(1));
        for (int hours = 1; hours <= 2; hours++) {
            MergedValue read = MergedValues.join(MergedValues.toMerge(kind, List.of(late), null));
            late = new Sibling<>(
                    MergedValues.changed(read, Set.of(), Map.of("w", "6"), 2), "v", time.plusSeconds(3600L * hours));

            assertThat(HexFormat.of().formatHex(late.value().toByteArray()))
                    .isEqualTo("0803120c0a010110bffbc2ffffffff0f12080a017710021a0136");
            assertThat(List.of(
                            MergedValues.toMerge(kind, List.of(late), time),
                            MergedValues.toMerge(kind, List.of(tombstone, late), null)))
                    .extracting(MergedValues::inDoubt)
                    .containsOnly(Set.of("w"));
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void theUpdateOfASingleSiblingRecordsTheBirthOfItsCounter() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            MergedBucket<Long> counters = client.bucket("default", MergedType.counter());
            counters.update("k", total -> total + 1);
            counters.update("k", total -> total + 1);

            assertThat(MergedValue.parseFrom(client.bucket("default").get("k").value())
                            .getEntriesList())
                    .extracting(MergedValue.Entry::getName)
                    .contains("\1");
        }
    }

    @Test
    void aConflictAmongManyKeysNamesItsKey() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bytes = client.bucket("default");
            Versioned<byte[]> absent = bytes.get("k");
            bytes.put("k", absent.with(HexFormat.of().parseHex("08021807")));
            bytes.put("k", absent.with(HexFormat.of().parseHex("080212080a017810011a0176")));

            assertThatThrownBy(() -> client.bucket("default", MergedType.map()).multiGet(List.of("other", "k")))
                    .isInstanceOfSatisfying(
                            MapConflictException.class,
                            conflict -> assertThat(conflict.key()).contains("k"));
        }
    }

    @Test
    void followsTheSharedVectors() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../../integration-tests/sdk-conformance/map-vectors.csv"));
        assertThat(lines).hasSizeGreaterThan(10);
        for (String line : lines.subList(1, lines.size())) {
            String[] row = Pattern.compile("\\((\\w+)\\*(\\d+)\\)")
                    .matcher(line)
                    .replaceAll(repeat -> repeat.group(1).repeat(Integer.parseInt(repeat.group(2))))
                    .split(",", -1);
            List<MergedValue> siblings = new ArrayList<>();
            for (String hex : row[1].split(" ", -1)) {
                siblings.add(MergedValues.decode(EMPTY.getKind(), HexFormat.of().parseHex(hex)));
            }
            Map<String, String> wanted = Stream.of(row[3].split(" ", -1))
                    .filter(name -> !name.isEmpty())
                    .collect(Collectors.toMap(name -> name, name -> "v"));
            Set<String> inDoubt = MergedValues.inDoubt(siblings);
            MergedValue written =
                    MergedValues.changed(MergedValues.join(siblings), inDoubt, wanted, Long.parseLong(row[2]));

            assertThat(String.join(" ", inDoubt)).as(row[0]).isEqualTo(row[4]);
            assertThat(HexFormat.of().formatHex(written.toByteArray()))
                    .as(row[0])
                    .isEqualTo(row[5]);
        }
    }

    @Test
    @Tag("full")
    void aValueWithEndlessRemovalsStaysSmallAndKeepsTheNewest() {
        MergedValue value = EMPTY;
        MergedValue stale = EMPTY;
        for (int item = 0; item < 1_000; item++) {
            value = MergedValues.changed(value, Set.of(), Map.of("item" + item, ""), item * 1_000_000L);
            stale = item == 900 ? value : stale;
        }

        assertThat(value.getSerializedSize()).isLessThan(4096);
        assertThat(MergedValues.live(join(value, stale))).containsOnlyKeys("item999");
    }
}
