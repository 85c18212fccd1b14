package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * Gives a decoder damaged, cut, combined and random bytes. It may throw only the exceptions that its callers expect,
 * and use memory and time only in proportion to the input. Accepted inputs are damaged further, so that later ones
 * reach deeper code.
 *
 * <p>A build tries some thousand inputs of one seed. {@code -Dfuzz.seconds=3600} tries new ones for an hour for each
 * decoder, and {@code -Dfuzz.seed=N} repeats those of a failure.
 */
public final class Fuzzing {
    /** A decoder under test. */
    @FunctionalInterface
    public interface Decoder {
        void decode(byte[] input) throws Exception;
    }

    private static final int INPUTS = 4000;
    private static final int LONGEST_INPUT = 16 << 10;
    private static final int MOST_IN_CORPUS = 512;
    private static final long SECONDS = Long.getLong("fuzz.seconds", 0);
    private static final long FIRST_SEED = Long.getLong("fuzz.seed", 1);

    /** The first decoding loads classes, and exception messages may quote the input. */
    private static final long BYTES_FOR_ANY_INPUT = 256 << 10;

    private static final long BYTES_PER_INPUT_BYTE = 256;

    /** Limit for the processor time of the decoding thread, so that neither compilers nor other programs count. */
    private static final long NANOS_FOR_ANY_INPUT = 20_000_000;

    private static final long NANOS_PER_INPUT_BYTE = 20_000;

    /** So many that a page fault or another single delay hardly moves their mean. */
    private static final int MEASURED_DECODINGS = 32;

    private static final int[] EDGES = {0, 1, 0x7f, 0x80, 0xff};

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final List<byte[]> corpus = new ArrayList<>();
    private final Decoder decoder;
    private final List<Class<? extends Exception>> expected;
    private final UnaryOperator<byte[]> seal;
    private final long freeBytes;

    private Fuzzing(
            Decoder decoder, List<Class<? extends Exception>> expected, UnaryOperator<byte[]> seal, long freeBytes) {
        this.decoder = decoder;
        this.expected = expected;
        this.seal = seal;
        this.freeBytes = freeBytes;
    }

    /** @param expected what callers of the decoder catch */
    @SafeVarargs
    @SuppressWarnings("varargs") // List.of copies the array.
    public static Fuzzing of(Decoder decoder, Class<? extends Exception>... expected) {
        return new Fuzzing(decoder, List.of(expected), input -> input, BYTES_FOR_ANY_INPUT);
    }

    /** Puts a correct checksum on every other input; otherwise all would be refused for it. */
    public Fuzzing sealedBy(UnaryOperator<byte[]> checksum) {
        return new Fuzzing(decoder, expected, checksum, freeBytes);
    }

    /** For a decoder with a fixed limit: the memory that it may allocate for any input. */
    public Fuzzing mayAllocate(long bytes) {
        return new Fuzzing(decoder, expected, seal, freeBytes + bytes);
    }

    /** @param valid encodings to start with: one of each kind */
    public void from(List<byte[]> valid) throws Exception {
        assertThat(valid).isNotEmpty();
        for (byte[] each : valid) {
            decoder.decode(each);
        }
        long end = System.nanoTime() + SECONDS * 1_000_000_000;
        long seed = FIRST_SEED;
        do {
            corpus.clear();
            corpus.addAll(valid);
            run(seed++);
        } while (SECONDS > 0 && System.nanoTime() - end < 0);
    }

    private void run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < INPUTS; i++) {
            byte[] damaged = damage(random, corpus.get(random.nextInt(corpus.size())));
            byte[] input = random.nextBoolean() ? seal.apply(damaged) : damaged;
            try {
                if (accepts(input) && corpus.size() < MOST_IN_CORPUS) {
                    corpus.add(input);
                }
            } catch (Throwable wrong) {
                throw new AssertionError(
                        "input " + i + " of -Dfuzz.seed=" + seed + ": " + wrong + "; "
                                + input.length + " bytes: "
                                + HexFormat.of().formatHex(input, 0, Math.min(input.length, 512)),
                        wrong);
            }
        }
    }

    private boolean accepts(byte[] input) throws Throwable {
        Cost first = decode(input, 1);
        if (!isWithinLimits(first, input)) {
            // That decoding may have loaded classes. It serves as the warm-up, and one measurement decides.
            Cost warm = decode(input, MEASURED_DECODINGS);
            if (!isWithinLimits(warm, input)) {
                throw new AssertionError(warm.bytes() + " bytes allocated and " + warm.nanos() / 1000 + " µs spent on "
                        + input.length + " bytes of input");
            }
        }
        return first.accepted();
    }

    private boolean isWithinLimits(Cost cost, byte[] input) {
        return cost.bytes() <= freeBytes + BYTES_PER_INPUT_BYTE * input.length
                && cost.nanos() <= NANOS_FOR_ANY_INPUT + NANOS_PER_INPUT_BYTE * input.length;
    }

    /** The mean allocations and processor time of this thread for one decoding. */
    private record Cost(boolean accepted, long bytes, long nanos) {}

    private Cost decode(byte[] input, int times) throws Throwable {
        boolean accepted = false;
        long bytes = 0;
        long nanos = 0;
        for (int i = 0; i < times; i++) {
            // The decoder may keep the array, or write to it.
            byte[] own = input.clone();
            long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
            long nanosBefore = THREADS.getCurrentThreadCpuTime();
            try {
                decoder.decode(own);
                accepted = true;
            } catch (Exception refused) {
                if (expected.stream().noneMatch(type -> type.isInstance(refused))) {
                    throw refused;
                }
            }
            nanos += THREADS.getCurrentThreadCpuTime() - nanosBefore;
            bytes += THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
        }
        return new Cost(accepted, bytes / times, nanos / times);
    }

    private byte[] damage(SplittableRandom random, byte[] original) {
        byte[] bytes = original.clone();
        for (int times = 1 + random.nextInt(4); times > 0; times--) {
            bytes = damageOnce(random, bytes);
        }
        return bytes.length > LONGEST_INPUT ? Arrays.copyOf(bytes, LONGEST_INPUT) : bytes;
    }

    private byte[] damageOnce(SplittableRandom random, byte[] bytes) {
        int length = bytes.length;
        int at = random.nextInt(length + 1);
        int some = 1 + random.nextInt(8);
        switch (random.nextInt(9)) {
            case 0:
                return Arrays.copyOf(bytes, at);
            case 1:
                return splice(bytes, at, made(random, some), at);
            case 2:
                return splice(bytes, at, new byte[0], Math.min(length, at + some));
            case 3:
                // The largest possible length or count.
                byte[] large = new byte[some];
                Arrays.fill(large, (byte) 0xff);
                large[some - 1] = (byte) (random.nextBoolean() ? 0x7f : 0xff);
                return splice(bytes, at, large, Math.min(length, at + some));
            case 4:
                byte[] other = corpus.get(random.nextInt(corpus.size()));
                int from = random.nextInt(other.length + 1);
                return splice(bytes, at, Arrays.copyOfRange(other, from, other.length), length);
            case 5:
                int end = Math.min(length, at + random.nextInt(64));
                return splice(bytes, at, Arrays.copyOfRange(bytes, at, end), at);
            default:
                if (at < length) {
                    bytes[at] = random.nextBoolean()
                            ? (byte) (bytes[at] ^ 1 << random.nextInt(8))
                            : (byte) EDGES[random.nextInt(EDGES.length)];
                }
                return bytes;
        }
    }

    private static byte[] made(SplittableRandom random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Replaces the bytes from {@code at} to {@code end}. */
    private static byte[] splice(byte[] bytes, int at, byte[] middle, int end) {
        byte[] spliced = new byte[at + middle.length + bytes.length - end];
        System.arraycopy(bytes, 0, spliced, 0, at);
        System.arraycopy(middle, 0, spliced, at, middle.length);
        System.arraycopy(bytes, end, spliced, at + middle.length, bytes.length - end);
        return spliced;
    }
}
