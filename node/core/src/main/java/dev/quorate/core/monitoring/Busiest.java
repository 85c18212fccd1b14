package dev.quorate.core.monitoring;

import dev.quorate.core.monitoring.KeySampler.Sample;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The estimated operations of one key or slot. */
public record Busiest<T>(T subject, long gets, long writes, int samples) {
    /** Among many operations, every sample looks like a busy key. Fewer samples than this are taken for chance. */
    private static final int LEAST_SAMPLES = 4;

    /** The subjects with the most operations, in falling order. */
    public static <T> List<Busiest<T>> of(List<Sample> samples, Function<Sample, T> subjectOf, int most) {
        Map<T, Busiest<T>> bySubject = new LinkedHashMap<>();
        for (Sample sample : samples) {
            T subject = subjectOf.apply(sample);
            long writes = sample.write() ? sample.operations() : 0;
            bySubject.merge(subject, new Busiest<>(subject, sample.operations() - writes, writes, 1), Busiest::plus);
        }
        return bySubject.values().stream()
                .filter(each -> each.samples >= LEAST_SAMPLES || each.operations() == each.samples)
                .sorted(Comparator.comparingLong(each -> -each.operations()))
                .limit(most)
                .toList();
    }

    public long operations() {
        return gets + writes;
    }

    private Busiest<T> plus(Busiest<T> other) {
        return new Busiest<>(subject, gets + other.gets, writes + other.writes, samples + other.samples);
    }
}
