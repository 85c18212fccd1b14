package dev.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What clients saw of some keys that hold numbers, and the search for one order of all their calls that explains it. */
public final class History {
    /** What a call does if it runs alone: it changes the map, in which an absent key has no entry, and returns its reply. */
    public interface Model extends Function<Map<String, Long>, String> {}

    private static final long OPEN = Long.MAX_VALUE;

    private record Call(String text, Model model, long start, long end, String reply) {
        @Override
        public String toString() {
            return start + ".." + (end == OPEN ? "" : end) + " " + text + ": " + reply;
        }
    }

    private record Place(long done, Map<String, Long> values) {}

    private final List<Call> calls = new ArrayList<>();

    /**
     * Leave a refused call out, so that any effect of it is a violation.
     *
     * @param reply null if the outcome is unknown: then the call takes effect at any later time, or never
     */
    public void add(String text, Model model, long start, long end, String reply) {
        calls.add(new Call(text, model, start, reply == null ? OPEN : end, reply));
        assertThat(calls).hasSizeLessThanOrEqualTo(Long.SIZE);
    }

    public boolean isLinearizable() {
        return explains(new Place(0, Map.of()), new HashSet<>());
    }

    private boolean explains(Place place, Set<Place> tried) {
        long firstEnd = OPEN;
        for (int i = 0; i < calls.size(); i++) {
            firstEnd = (place.done() >>> i & 1) == 0
                    ? Math.min(firstEnd, calls.get(i).end())
                    : firstEnd;
        }
        if (firstEnd == OPEN) {
            return true;
        }
        if (!tried.add(place)) {
            return false;
        }
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            if ((place.done() >>> i & 1) == 0 && call.start() < firstEnd) {
                Map<String, Long> values = new HashMap<>(place.values());
                String reply = call.model().apply(values);
                boolean fits = call.reply() == null
                        ? !values.equals(place.values())
                        : call.reply().equals(reply);
                if (fits && explains(new Place(place.done() | 1L << i, values), tried)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return calls.stream().map(Call::toString).collect(Collectors.joining("\n"));
    }
}
