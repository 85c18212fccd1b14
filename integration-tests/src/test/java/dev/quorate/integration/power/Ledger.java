package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Starvation;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The states that each key may have. That is the state after its last acknowledged write. A key whose write has failed may also have the state after
 * that write, and is never written again. Thread-safe.
 */
final class Ledger {
    static final String WRONG_KEYS = "keys lack their last acknowledged write";

    private static final int PARTITIONS = 7;
    private static final int SHOWN_KEYS = 5;
    private static final int SHOWN_CHARS = 16;

    private record Key(KeyType type, String name) {}

    private final Map<Key, List<String>> allowedStates = new ConcurrentHashMap<>();

    /** The keys that have one state, and no write under way. */
    private final Queue<Key> idle = new ConcurrentLinkedQueue<>();

    private final AtomicInteger keys = new AtomicInteger();
    private final Map<KeyType, Integer> acknowledged = new ConcurrentHashMap<>();

    /** Writes a new or an old key, and returns whether that was acknowledged. The client must not repeat writes. */
    boolean writeOne(QuorateClient client, Random random) {
        Key old = random.nextInt(3) > 0 ? idle.poll() : null;
        Key key = old == null ? newKey() : old;
        String before = old == null ? KeyType.ABSENT : allowedStates.get(key).get(0);
        KeyType.Write write = key.type.next(client, key.name, before, random);
        allowedStates.put(key, List.of(before, write.stateAfter()));
        try {
            write.call().run();
        } catch (QuorateException outcomeUnknown) {
            return false;
        }
        allowedStates.put(key, List.of(write.stateAfter()));
        idle.add(key);
        acknowledged.merge(key.type, 1, Integer::sum);
        return true;
    }

    private Key newKey() {
        int number = keys.getAndIncrement();
        return new Key(KeyType.values()[number % KeyType.values().length], number % PARTITIONS + "/" + number);
    }

    /** The acknowledged writes of the type that has the fewest. */
    int writesOfEachType() {
        return Stream.of(KeyType.values())
                .mapToInt(type -> acknowledged.getOrDefault(type, 0))
                .min()
                .orElseThrow();
    }

    /** Reads every key. Call while nothing is written. */
    void verify(QuorateClient client) {
        Map<Key, List<String>> found = new ConcurrentHashMap<>();
        Starvation.outlastEach(
                List.copyOf(allowedStates.keySet()),
                key -> key.type.read(client, key.name).thenAccept(states -> found.put(key, states)));
        List<String> wrong = allowedStates.entrySet().stream()
                .filter(allowed -> !isOneOf(found.get(allowed.getKey()), allowed.getValue()))
                .map(allowed -> "%s has %s in place of %s"
                        .formatted(allowed.getKey(), brief(found.get(allowed.getKey())), brief(allowed.getValue())))
                .toList();
        assertThat(wrong.stream().limit(SHOWN_KEYS))
                .as("%d of %d %s", wrong.size(), found.size(), WRONG_KEYS)
                .isEmpty();
    }

    /** Each write replaces the one before it, so siblings are wrong too. */
    private static boolean isOneOf(List<String> found, List<String> allowed) {
        return found.size() == 1 && allowed.contains(found.get(0));
    }

    private static List<String> brief(List<String> states) {
        return states.stream()
                .map(state -> state.equals(KeyType.ABSENT)
                        ? "nothing"
                        : state.substring(0, Math.min(SHOWN_CHARS, state.length())))
                .toList();
    }

    @Override
    public String toString() {
        return acknowledged.values().stream().mapToInt(count -> count).sum() + " acknowledged writes of " + keys
                + " keys";
    }
}
