package dev.quorate.core.scaling;

import java.util.Comparator;
import java.util.List;

/**
 * What a shard or a node did since the sample before.
 *
 * @param operations of clients; {@code late} of them were refused or answered late
 */
public record WorkSample(WorkMeter.Reading work, long operations, long late) {
    /** The sample of a node, from those of its shards. */
    public static WorkSample sum(List<WorkSample> shards) {
        WorkMeter.Reading busiest = shards.stream()
                .map(WorkSample::work)
                .max(Comparator.comparingLong(WorkMeter.Reading::busiestUnits))
                .orElseThrow();
        long units = shards.stream().mapToLong(shard -> shard.work.units()).sum();
        return new WorkSample(
                new WorkMeter.Reading(units, busiest.busiestSlot(), busiest.busiestUnits()),
                shards.stream().mapToLong(WorkSample::operations).sum(),
                shards.stream().mapToLong(WorkSample::late).sum());
    }
}
