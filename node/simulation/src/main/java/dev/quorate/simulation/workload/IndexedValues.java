package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.ValueForm;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The JSON values that the puts of one key store. The seed and the number of the put decide the fields, so a restored cluster knows them too. */
record IndexedValues(long seed, int key) implements ValueForm {
    static final List<String> TAGS = List.of("a", "b", "c");

    /** Above the number of any key, so that two keys never have the same rank. */
    private static final int RANK_STEP = 1000;

    private static final String START = "{\"n\":";

    /** @param rank null if the value lacks it, and so has no entry */
    private record Fields(List<String> tags, @Nullable Integer rank) {}

    /** Those that its values may have, ascending. */
    List<Integer> ranks() {
        return List.of(key, RANK_STEP + key);
    }

    private Fields fieldsOf(long bit) {
        SimRandom random = SimRandom.fork(seed + key, "fields", bit);
        List<String> tags = TAGS.stream().filter(tag -> random.chance(0.45)).toList();
        return new Fields(tags, random.chance(0.05) ? null : ranks().get(random.chance(0.8) ? 0 : 1));
    }

    /** The bits of the puts whose values have that rank, and that tag unless it is null. */
    long putsWith(@Nullable String tag, int rank) {
        long bits = 0;
        for (int write = 0; write < RegisterHistory.MAX_WRITES; write++) {
            Fields fields = fieldsOf(1L << write);
            if (Objects.equals(fields.rank, rank) && (tag == null || fields.tags.contains(tag))) {
                bits |= 1L << write;
            }
        }
        return bits;
    }

    /** The number of entries that the value has in an index by tags and rank, or by rank alone. */
    int entriesOf(Bytes value, boolean byTags) {
        Fields fields = fieldsOf(numberIn(value));
        return fields.rank == null ? 0 : byTags ? fields.tags.size() : 1;
    }

    /** The last byte decides whether the simulation compresses a value. */
    @Override
    public Bytes valueOf(long bit) {
        Fields fields = fieldsOf(bit);
        return Bytes.utf8(START + bit + ",\"tags\":"
                + fields.tags.stream().map(tag -> '"' + tag + '"').toList()
                + (fields.rank == null ? "" : ",\"rank\":" + fields.rank)
                + (Long.numberOfTrailingZeros(bit) % 2 == 0 ? "}" : "} "));
    }

    @Override
    public long numberIn(Bytes value) {
        String json = value.utf8();
        return Long.parseLong(json.substring(START.length(), json.indexOf(',')));
    }
}
