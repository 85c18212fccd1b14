package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * A pattern of {@code SCAN}, {@code HSCAN} and {@code KEYS}, with {@code *}, {@code ?}, classes and backslashes as in Redis. After a mismatch only the latest star takes
 * one more byte, so a match costs at most the square of the key's length, however many stars there are.
 */
public final class Glob {
    /** Room for the longest key with every byte escaped. */
    private static final int LONGEST_BYTES = 8 << 10;

    private static final int ALL_BYTES = 256;

    /** Recognised by its identity. */
    private static final BitSet STAR = new BitSet();

    private final Bytes pattern;

    public Glob(Bytes pattern) {
        if (pattern.length() > LONGEST_BYTES) {
            throw Refusal.limit(
                    "the size of a pattern",
                    "the pattern has " + pattern.length() + " bytes, more than the limit of " + LONGEST_BYTES);
        }
        this.pattern = pattern;
    }

    /** What every matching key begins with. The nodes take no prefix that is longer than a key. */
    Bytes prefix() {
        byte[] bytes = pattern.array();
        int length = 0;
        while (length < Math.min(bytes.length, Plan.LONGEST_KEY_BYTES) && "*?[\\".indexOf(bytes[length]) < 0) {
            length++;
        }
        return Bytes.wrap(Arrays.copyOf(bytes, length));
    }

    int length() {
        return pattern.length();
    }

    /** The matcher takes up to a hundred times the memory of the pattern, so a scan that waits must not keep one. */
    public Predicate<Bytes> matcher() {
        List<BitSet> places = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(pattern.array());
        while (in.hasRemaining()) {
            int next = take(in);
            BitSet accepted = next == '*' ? STAR : new BitSet();
            switch (next) {
                case '*' -> {}
                case '?' -> accepted.set(0, ALL_BYTES);
                case '[' -> readClass(in, accepted);
                default -> accepted.set(next == '\\' && in.hasRemaining() ? take(in) : next);
            }
            places.add(accepted);
        }
        // A field's name can be empty. In Redis, a single star matches that, and several do not.
        return key -> (key.length() > 0 || places.size() <= 1) && matches(places, key);
    }

    /** @param places for each, the bytes that it accepts */
    private static boolean matches(List<BitSet> places, Bytes key) {
        byte[] bytes = key.array();
        int place = 0;
        int index = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (index < bytes.length) {
            if (place < places.size() && places.get(place) == STAR) {
                afterStar = ++place;
                starEnd = index;
            } else if (place < places.size() && places.get(place).get(bytes[index] & 0xFF)) {
                place++;
                index++;
            } else if (afterStar >= 0) {
                place = afterStar;
                index = ++starEnd;
            } else {
                return false;
            }
        }
        while (place < places.size() && places.get(place) == STAR) {
            place++;
        }
        return place == places.size();
    }

    /** A class without its closing bracket ends with the pattern. */
    private static void readClass(ByteBuffer in, BitSet accepted) {
        boolean negated = in.hasRemaining() && in.get(in.position()) == '^';
        if (negated) {
            in.get();
        }
        while (in.hasRemaining()) {
            int next = take(in);
            if (next == '\\' && in.hasRemaining()) {
                accepted.set(take(in));
            } else if (next == ']') {
                break;
            } else if (in.remaining() >= 2 && in.get(in.position()) == '-') {
                in.get();
                int other = take(in);
                accepted.set(Math.min(next, other), Math.max(next, other) + 1);
            } else {
                accepted.set(next);
            }
        }
        if (negated) {
            accepted.flip(0, ALL_BYTES);
        }
    }

    private static int take(ByteBuffer in) {
        return in.get() & 0xFF;
    }
}
