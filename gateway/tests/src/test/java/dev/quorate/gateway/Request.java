package dev.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.State;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Value;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A unit on keys that hold numbers, written as words such as {@code add 5 a b}. A name with a slash begins with its bucket.
 *
 * <ul>
 *   <li>{@code get KEY...}, and {@code peek KEY...}, which passes the queues
 *   <li>{@code set N KEY...}, {@code add N KEY...} and {@code delete KEY...}
 *   <li>{@code put N KEY...} and {@code drop KEY...}, which read only their first key
 *   <li>{@code move FROM TO}, if only the first is present, and {@code copy FROM TO}
 *   <li>{@code once TOKEN KEY}, which creates the token and deletes the key, if only that is present
 * </ul>
 */
public record Request(String verb, long number, List<String> names, boolean needsWorker)
        implements Unit<Request.Cell, String> {
    public static final class Cell implements State<Cell> {
        private Long number;
        private boolean changed;

        public static Cell of(Key key, Value value, long nowMillis, int recordLimitBytes) {
            Cell cell = new Cell();
            cell.number = value == null ? null : Long.valueOf(new String(value.bytes(), UTF_8).strip());
            return cell;
        }

        @Override
        public Cell draft() {
            Cell draft = new Cell();
            draft.number = number;
            return draft;
        }

        @Override
        public boolean changed() {
            return changed;
        }

        @Override
        public Value value() {
            return number == null ? null : new Value(number.toString().getBytes(UTF_8), Value.NEVER);
        }
    }

    public static Request of(String line, boolean needsWorker) {
        List<String> words = List.of(line.split(" "));
        boolean hasNumber = words.get(1).matches("-?\\d+");
        return new Request(
                words.get(0),
                hasNumber ? Long.parseLong(words.get(1)) : 0,
                words.subList(hasNumber ? 2 : 1, words.size()),
                needsWorker);
    }

    /** Changes the map, and returns the reply. */
    public String applyTo(Map<String, Long> values) {
        String first = names.get(0);
        String last = names.get(names.size() - 1);
        switch (verb) {
            case "get", "peek" -> {}
            case "set", "put" -> names.forEach(name -> values.put(name, number));
            case "add" -> names.forEach(name -> values.merge(name, number, Long::sum));
            case "delete", "drop" -> names.forEach(values::remove);
            case "copy" -> values.compute(last, (same, former) -> values.get(first));
            case "move" -> {
                if (values.containsKey(first) && !values.containsKey(last)) {
                    values.put(last, values.remove(first));
                }
            }
            case "once" -> {
                if (values.containsKey(first)) {
                    return "repeated";
                }
                if (values.remove(last) == null) {
                    return "cancelled";
                }
                values.put(first, 1L);
            }
            default -> throw new IllegalArgumentException(verb);
        }
        return names.stream().map(values::get).toList().toString();
    }

    @Override
    public Set<Key> keys() {
        return names.stream().map(Request::keyOf).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    @Override
    public boolean reads(Key key) {
        return !verb.matches("put|drop") || key.equals(keyOf(names.get(0)));
    }

    @Override
    public boolean passesQueues() {
        return verb.equals("peek");
    }

    @Override
    public String apply(Drafts<Cell> drafts) {
        Map<String, Long> values = new HashMap<>();
        names.forEach(name -> values.compute(name, (same, none) -> drafts.get(keyOf(name)).number));
        String reply = applyTo(values);
        for (String name : names) {
            Cell cell = drafts.get(keyOf(name));
            cell.changed = !reads(keyOf(name)) || !Objects.equals(cell.number, values.get(name));
            cell.number = values.get(name);
        }
        return reply;
    }

    @Override
    public long weightBytes(String reply) {
        return reply.length();
    }

    public static Key keyOf(String name) {
        int slash = name.indexOf('/');
        return slash < 0 ? MemoryStore.key(name) : Key.of(name.substring(0, slash), name.substring(slash + 1));
    }
}
