package dev.quorate.core.replica;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.PeerRequest.WakeUp;
import dev.quorate.core.replica.WakeUpNotes.WakeUpNote;
import dev.quorate.core.storage.ChangeTable.LogEntry;
import dev.quorate.simulation.world.SimClock;
import dev.quorate.simulation.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WakeUpNotesLawTest {
    private static final byte[] LETTERS = {0, 'a', (byte) 0xff};

    @Test
    void anEntryTakesExactlyTheLivingNotesThatMatchIt() {
        forEachSeed(1_000, seed -> {
            Random random = new Random(seed);
            SimWorld world = new SimWorld(seed);
            WakeUpNotes notes = new WakeUpNotes(new SimClock(world, 0, 1));
            Map<WakeUpNote, Long> endNanos = new HashMap<>();
            for (int step = 0; step < 100; step++) {
                world.runUntil(world.now() + random.nextInt(300_000_000));
                endNanos.values().removeIf(end -> end <= world.now());
                if (random.nextInt(4) > 0) {
                    var note = new WakeUpNote(new NodeId(1 + random.nextInt(2)), anyFilter(random));
                    assertThat(notes.add(note)).isTrue();
                    endNanos.put(note, world.now() + WakeUp.ASKED_FOR.toNanos());
                } else {
                    var key = new Key(1 + random.nextInt(2), anyBytes(random, 1 + random.nextInt(4)));
                    var entry = new LogEntry(
                            key, new KeyHash(random.nextLong(), 0), 1, random.nextInt(4) == 0 ? LogEntry.LOCK : 0);
                    List<WakeUpNote> due = endNanos.keySet().stream()
                            .filter(note -> note.filter().bucketId() == key.bucketId()
                                    && note.filter().matches(entry.key(), entry.hash(), entry.isLock()))
                            .toList();
                    assertThat(notes.take(entry)).containsExactlyInAnyOrderElementsOf(due);
                    due.forEach(endNanos::remove);
                }
                assertThat(notes.size()).isEqualTo(endNanos.size());
            }
        });
    }

    private static ChangeFilter anyFilter(Random random) {
        KeyHash first = random.nextBoolean() ? KeyHash.LOWEST : new KeyHash(Long.MIN_VALUE, 0);
        return new ChangeFilter(
                1 + random.nextInt(2),
                anyBytes(random, random.nextInt(4)),
                first,
                KeyHash.HIGHEST,
                random.nextBoolean());
    }

    private static Bytes anyBytes(Random random, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return Bytes.owning(bytes);
    }
}
