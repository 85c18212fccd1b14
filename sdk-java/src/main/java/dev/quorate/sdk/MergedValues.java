package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.proto.kv.v1.MergedValue;
import dev.quorate.proto.kv.v1.MergedValue.Entry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** The stored form of sets, maps and counters, by the rules in {@code merged_value.proto}. */
final class MergedValues {
    private static final int REMOVAL_BYTES = 4096;
    private static final int BYTES_OF_A_REMOVAL = 16;
    private static final long MIN_REMOVAL_LIFE_MICROS = 120_000_000;

    /** Half of the ten minutes for which all owners keep a tombstone. */
    private static final Duration MAX_CONCURRENT_DELAY = Duration.ofMinutes(5);

    /** Half of the least life of a removal, so that forgetting one puts no concurrent update in doubt. */
    private static final Duration MAX_UPDATE_DELAY = Duration.ofMinutes(1);

    /** No writer has this name. The stamp of its removal is the generation of a counter. */
    private static final String GENERATION = "\0";

    /** Nor this one. The stamp of its removal is {@link #MAX_STAMP} less the time of a counter's first write, so that a merge keeps the earliest. */
    private static final String BIRTH = "\1";

    private static final long MAX_STAMP = (1L << 53) - 1;

    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();
    private static final BinaryOperator<Entry> LATER = BinaryOperator.maxBy(Comparator.comparingLong(Entry::getStamp)
            .thenComparing(Entry::hasValue)
            .thenComparing(Entry::getValueBytes, BYTES));

    private MergedValues() {}

    static MergedValue decode(MergedValue.Kind kind, byte[] bytes) throws InvalidProtocolBufferException {
        MergedValue value = MergedValue.parseFrom(bytes);
        if (value.getKind() != kind) {
            throw new InvalidProtocolBufferException("the value is of another type");
        }
        return join(List.of(value));
    }

    static MergedValue join(List<MergedValue> siblings) {
        long forgottenStamp = siblings.stream()
                .mapToLong(MergedValue::getForgottenStamp)
                .max()
                .orElseThrow();
        return valueOf(siblings.get(0).getKind(), byName(siblings), forgottenStamp);
    }

    /** The names that the join has with a value, although a sibling may have removed them and forgotten that. Those of a counter may be from before a delete. */
    static Set<String> inDoubt(List<MergedValue> siblings) {
        Set<String> names = new TreeSet<>();
        long latestGeneration =
                siblings.stream().mapToLong(MergedValues::generation).max().orElse(0);
        SortedMap<ByteString, Entry> joined = byName(siblings);
        for (MergedValue sibling : siblings) {
            if (isCounter(sibling.getKind()) && generation(sibling) < latestGeneration) {
                names.addAll(live(sibling).keySet());
            }
            Map<ByteString, Entry> lacking = new TreeMap<>(joined);
            sibling.getEntriesList().forEach(entry -> lacking.remove(entry.getNameBytes()));
            lacking.values().stream()
                    .filter(entry -> entry.hasValue() && entry.getStamp() < sibling.getForgottenStamp())
                    .forEach(entry -> names.add(entry.getName()));
        }
        return names;
    }

    static Map<String, String> live(MergedValue value) {
        Map<String, String> entries = new HashMap<>();
        value.getEntriesList().stream()
                .filter(Entry::hasValue)
                .forEach(entry -> entries.put(entry.getName(), entry.getValue()));
        return entries;
    }

    /** Stamps what differs from the wanted entries or is in doubt, and forgets the oldest removals. */
    static MergedValue changed(MergedValue old, Set<String> inDoubt, Map<String, String> wanted, long nowMicros) {
        long minStamp = Math.max(nowMicros, old.getForgottenStamp() + 1);
        SortedMap<ByteString, Entry> entries = byName(List.of(old));
        Map<String, String> before = live(old);
        before.keySet().stream()
                .filter(name -> !wanted.containsKey(name))
                .forEach(name -> stamp(entries, name, null, minStamp));
        wanted.forEach((name, value) -> {
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(name + ' ' + value)) {
                throw new IllegalArgumentException("a string has half a character");
            }
            if (!value.equals(before.get(name)) || inDoubt.contains(name)) {
                stamp(entries, name, value, minStamp);
            }
        });
        List<Entry> removals = entries.values().stream()
                .filter(entry -> !entry.hasValue())
                .sorted(Comparator.comparingLong(Entry::getStamp).reversed())
                .toList();
        long room = REMOVAL_BYTES;
        long forgottenStamp = old.getForgottenStamp();
        for (Entry removal : removals) {
            room -= BYTES_OF_A_REMOVAL + removal.getNameBytes().size();
            if (room < 0 && removal.getStamp() <= nowMicros - MIN_REMOVAL_LIFE_MICROS) {
                entries.remove(removal.getNameBytes());
                forgottenStamp = Math.max(forgottenStamp, removal.getStamp());
            }
        }
        return valueOf(old.getKind(), entries, forgottenStamp);
    }

    /** The stamps rise by one and no more, so that each change wins which the delete has not seen. */
    static MergedValue deleted(MergedValue old) {
        if (isCounter(old.getKind())) {
            return emptyCounter(generation(old) + 1);
        }
        SortedMap<ByteString, Entry> entries = byName(List.of(old));
        live(old).keySet().forEach(name -> stamp(entries, name, null, 0));
        return valueOf(old.getKind(), entries, old.getForgottenStamp());
    }

    /** Adds the delete of which an answer has only the time, and the birth of a counter. It leaves out the deletes from long before that birth. */
    static List<MergedValue> toMerge(
            MergedValue.Kind kind, List<Sibling<MergedValue>> stored, @Nullable Instant deleteTime) {
        List<Sibling<MergedValue>> siblings = stored.stream()
                .map(sibling -> isCounter(kind) ? withBirth(sibling) : withFormerDelete(sibling, stored))
                .toList();
        Instant cutoff = siblings.stream()
                .map(Sibling::value)
                .filter(MergedValues::hasSums)
                .map(counter -> Instant.EPOCH.plus(MAX_STAMP - stampOf(BIRTH, counter), ChronoUnit.MICROS))
                .map(birth -> birth.minus(MAX_CONCURRENT_DELAY))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        List<MergedValue> values = new ArrayList<>(siblings.stream()
                .filter(sibling -> !sibling.updateTime().isBefore(cutoff))
                .map(Sibling::value)
                .toList());
        if (deleteTime != null && !deleteTime.isBefore(cutoff)) {
            values.add(unknownDelete(kind, deleteTime, writtenUntil(deleteTime.plus(MAX_CONCURRENT_DELAY), stored)));
        }
        return values;
    }

    /** The forgotten stamp of a map that was created again is the time of its delete, which may also have removed names from a clock that is ahead. */
    private static Sibling<MergedValue> withFormerDelete(Sibling<MergedValue> sibling, List<Sibling<MergedValue>> all) {
        if (all.size() == 1) {
            return sibling;
        }
        MergedValue value = sibling.value();
        Instant time = Instant.EPOCH.plus(value.getForgottenStamp(), ChronoUnit.MICROS);
        MergedValue delete = unknownDelete(value.getKind(), time, writtenUntil(time.plus(MAX_UPDATE_DELAY), all));
        return new Sibling<>(join(List.of(value, delete)), sibling.versionId(), sibling.updateTime());
    }

    private static boolean hasSums(MergedValue value) {
        return isCounter(value.getKind()) && !live(value).isEmpty();
    }

    private static Sibling<MergedValue> withBirth(Sibling<MergedValue> sibling) {
        if (!hasSums(sibling.value())) {
            return sibling;
        }
        long stamp = MAX_STAMP - ChronoUnit.MICROS.between(Instant.EPOCH, sibling.updateTime());
        MergedValue born = join(List.of(sibling.value(), removalOfCounter(BIRTH, stamp)));
        return new Sibling<>(born, sibling.versionId(), sibling.updateTime());
    }

    private static List<Sibling<MergedValue>> writtenUntil(Instant last, List<Sibling<MergedValue>> siblings) {
        return siblings.stream()
                .filter(sibling -> !sibling.updateTime().isAfter(last))
                .toList();
    }

    /** A delete without a value may have removed any name of the siblings that did not begin after it, even one from a clock that is ahead. */
    static MergedValue unknownDelete(MergedValue.Kind kind, Instant time, List<Sibling<MergedValue>> siblings) {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, time);
        if (isCounter(kind)) {
            return emptyCounter(micros);
        }
        long forgottenStamp = siblings.stream()
                .filter(sibling -> !beganAfter(micros, sibling))
                .flatMap(sibling -> sibling.value().getEntriesList().stream())
                .filter(Entry::hasValue)
                .mapToLong(entry -> entry.getStamp() + 1)
                .reduce(micros, Math::max);
        return valueOf(kind, new TreeMap<>(BYTES), forgottenStamp);
    }

    /** A forgotten stamp beyond the sibling's own time is from a clock that is ahead, and may be older than the delete. */
    private static boolean beganAfter(long deleteMicros, Sibling<MergedValue> sibling) {
        long stamp = sibling.value().getForgottenStamp();
        // The time of a delete is rounded up, and that of a write down.
        Instant written = sibling.updateTime().plusMillis(1);
        long writtenMicros = ChronoUnit.MICROS.between(Instant.EPOCH, written);
        return deleteMicros <= stamp && stamp <= Math.max(deleteMicros, writtenMicros);
    }

    private static boolean isCounter(MergedValue.Kind kind) {
        return kind == MergedValue.Kind.KIND_COUNTER;
    }

    private static long generation(MergedValue counter) {
        return stampOf(GENERATION, counter);
    }

    private static long stampOf(String name, MergedValue counter) {
        return counter.getEntriesList().stream()
                .filter(entry -> entry.getName().equals(name))
                .mapToLong(Entry::getStamp)
                .max()
                .orElse(0);
    }

    private static MergedValue emptyCounter(long generation) {
        return removalOfCounter(GENERATION, generation);
    }

    private static MergedValue removalOfCounter(String name, long stamp) {
        return MergedValue.newBuilder()
                .setKind(MergedValue.Kind.KIND_COUNTER)
                .addEntries(Entry.newBuilder().setName(name).setStamp(stamp))
                .build();
    }

    private static void stamp(Map<ByteString, Entry> entries, String name, @Nullable String value, long minStamp) {
        ByteString key = ByteString.copyFromUtf8(name);
        long replaced = entries.getOrDefault(key, Entry.getDefaultInstance()).getStamp();
        Entry.Builder entry = Entry.newBuilder().setName(name).setStamp(Math.max(minStamp, replaced + 1));
        entries.put(key, (value == null ? entry : entry.setValue(value)).build());
    }

    private static SortedMap<ByteString, Entry> byName(List<MergedValue> siblings) {
        SortedMap<ByteString, Entry> entries = new TreeMap<>(BYTES);
        for (MergedValue sibling : siblings) {
            sibling.getEntriesList().forEach(entry -> entries.merge(entry.getNameBytes(), entry, LATER));
        }
        return entries;
    }

    private static MergedValue valueOf(
            MergedValue.Kind kind, SortedMap<ByteString, Entry> entries, long forgottenStamp) {
        return MergedValue.newBuilder()
                .setKind(kind)
                .addAllEntries(entries.values())
                .setForgottenStamp(forgottenStamp)
                .build();
    }
}
