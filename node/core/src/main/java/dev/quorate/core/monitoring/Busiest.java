package dev.quorate.core.monitoring;

import dev.quorate.core.monitoring.KeySampler.Sample;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The estimated operations of one key, group or slot. */
public record Busiest<T>(T subject, long gets, long writes, long queries, int samples) {
    /** Among many operations, every sample looks like a busy key. Fewer samples than this are taken for chance. */
    private static final int LEAST_SAMPLES = 4;

    /** The subjects with the most operations, in falling order. */
    public static <T> List<Busiest<T>> of(List<Sample> samples, Function<Sample, T> subjectOf, int most) {
        Map<T, Busiest<T>> bySubject = new LinkedHashMap<>();
        for (Sample sample : samples) {
            T subject = subjectOf.apply(sample);
            int operations = sample.operations();
            Busiest<T> one = switch (sample.use()) {
                case GET -> new Busiest<>(subject, operations, 0, 0, 1);
                case WRITE -> new Busiest<>(subject, 0, operations, 0, 1);
                case QUERY -> new Busiest<>(subject, 0, 0, operations, 1);
            };
            bySubject.merge(subject, one, Busiest::plus);
        }
        return bySubject.values().stream()
                .filter(each -> each.samples >= LEAST_SAMPLES || each.operations() == each.samples)
                .sorted(Comparator.comparingLong(each -> -each.operations()))
                .limit(most)
                .toList();
    }

    public long operations() {
        return gets + writes + queries;
    }

    private Busiest<T> plus(Busiest<T> other) {
        return new Busiest<>(
                subject, gets + other.gets, writes + other.writes, queries + other.queries, samples + other.samples);
    }
}
