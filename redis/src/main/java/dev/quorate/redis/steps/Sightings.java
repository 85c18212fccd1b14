package dev.quorate.redis.steps;

import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.commands.KeyState;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts how often this gateway's units have met a value in each watched key. An absent key has no version, so a key that came and went would otherwise look
 * unchanged to a client that has read its value meanwhile. Workers count too; the rest is confined to the loop.
 */
final class Sightings {
    private static final class Watched {
        final AtomicLong sightings = new AtomicLong();
        int watches;
    }

    private final Map<Key, Watched> watched = new ConcurrentHashMap<>();

    /** Each call needs one of {@link #unwatch}. */
    AtomicLong watch(Key key) {
        Watched known = watched.computeIfAbsent(key, first -> new Watched());
        known.watches++;
        return known.sightings;
    }

    void unwatch(Key key) {
        watched.computeIfPresent(key, (same, known) -> --known.watches == 0 ? null : known);
    }

    void note(Set<Key> keys, Drafts<KeyState> drafts) {
        for (Key key : keys) {
            Watched known = watched.get(key);
            if (known != null && drafts.get(key).exists()) {
                known.sightings.incrementAndGet();
            }
        }
    }
}
