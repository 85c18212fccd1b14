package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.StoredRecord.Hint;
import dev.quorate.core.version.StoredRecord.OwnInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Random contexts, objects and records from a seed. There are only a few different dots, so that intervals of two
 * contexts often overlap, touch or contain each other; some numbers are at the ends of their ranges.
 */
public final class AnyVersions {
    /** Sequence numbers are 1 to this, apart from the extreme ones. */
    static final int SEQUENCES = 12;

    private static final List<Actor> ACTORS = List.of(
            new Actor(0, 1, 1),
            new Actor(0, 1, 2),
            new Actor(0, 2, 1),
            new Actor(0, 3, -1),
            new Actor(7, 1, 1L << 40 | 9));

    private final SplittableRandom random;

    public AnyVersions(long seed) {
        random = new SplittableRandom(seed);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    static List<Dot> universe() {
        List<Dot> dots = new ArrayList<>();
        for (Actor actor : ACTORS) {
            for (int sequence = 1; sequence <= SEQUENCES; sequence++) {
                dots.add(new Dot(actor, sequence));
            }
        }
        return dots;
    }

    Dot dot() {
        return new Dot(ACTORS.get(random.nextInt(ACTORS.size())), 1 + random.nextInt(SEQUENCES));
    }

    public CausalContext context() {
        CausalContext context = CausalContext.EMPTY;
        for (int i = random.nextInt(7); i > 0; i--) {
            Dot from = dot();
            long to = Math.min(SEQUENCES, from.sequence() + random.nextInt(4));
            context = context.withInterval(from.actor(), from.sequence(), to, random.nextInt(4));
        }
        return context;
    }

    /** Some of the dots of a random context are siblings. Each dot has one value, as in a correct cluster. */
    public VersionedObject object() {
        CausalContext context = context();
        List<Sibling> siblings = new ArrayList<>();
        for (Dot dot : universe()) {
            if (context.covers(dot) && random.nextInt(4) == 0) {
                siblings.add(sibling(dot, ""));
            }
        }
        return VersionedObject.of(context, siblings);
    }

    static Sibling sibling(Dot dot, String salt) {
        Sibling.Content kind = !salt.isEmpty()
                ? Sibling.Content.VALUE
                : switch ((int) (dot.sequence() % 4)) {
                    case 0 -> Sibling.Content.TOMBSTONE;
                    case 1 -> Sibling.Content.COMPRESSED;
                    default -> Sibling.Content.VALUE;
                };
        return new Sibling(
                dot,
                dot.hashCode() * 0x9e3779b97f4a7c15L,
                kind,
                kind == Sibling.Content.TOMBSTONE ? Bytes.EMPTY : Bytes.utf8(salt + dot),
                kind != Sibling.Content.TOMBSTONE && dot.sequence() % 3 == 0
                        ? 1 + (int) (dot.sequence() % 1000)
                        : Sibling.NO_EXPIRY);
    }

    /** Objects that have different values for one dot, as after the copy of a node. */
    VersionedObject conflictingObject() {
        List<Sibling> siblings = new ArrayList<>();
        VersionedObject sound = object();
        for (Dot dot : sound.dots()) {
            siblings.add(sibling(dot, random.nextInt(2) == 0 ? "" : "other " + random.nextInt(3)));
        }
        return VersionedObject.of(sound.context(), siblings);
    }

    public StoredRecord record() {
        byte[] key = new byte[1 + random.nextInt(random.nextInt(20) == 0 ? Key.MAX_LENGTH : 30)];
        random.nextBytes(key);
        long boot = random.nextBoolean() ? random.nextLong() : random.nextInt(1_000);
        return new StoredRecord(
                new Key(random.nextInt(1 << random.nextInt(1, 31)), Bytes.owning(key)),
                random.nextInt(4) == 0 ? extremeObject() : object(),
                random.nextBoolean() ? new OwnInterval(boot, 1 + (random.nextLong() >>> 1 + random.nextInt(62))) : null,
                hints());
    }

    private List<Hint> hints() {
        List<Hint> hints = new ArrayList<>();
        int owner = 0;
        for (int left = random.nextBoolean() ? 0 : 1 + random.nextInt(StoredRecord.MAX_HINTS); left > 0; left--) {
            owner += 1 + random.nextInt(1 << random.nextInt(26));
            hints.add(new Hint(new NodeId(owner), random.nextLong()));
        }
        return hints;
    }

    private VersionedObject extremeObject() {
        Actor actor = new Actor(Integer.MAX_VALUE, Integer.MAX_VALUE, -1);
        CausalContext context = CausalContext.EMPTY
                .withInterval(actor, 1, 1, 0)
                .withInterval(actor, Long.MAX_VALUE - random.nextInt(2), Long.MAX_VALUE, Integer.MAX_VALUE);
        byte[] value = new byte[random.nextInt(10_000)];
        random.nextBytes(value);
        return VersionedObject.of(
                context,
                List.of(new Sibling(
                        new Dot(actor, Long.MAX_VALUE),
                        random.nextLong(),
                        Sibling.Content.VALUE,
                        Bytes.owning(value))));
    }
}
