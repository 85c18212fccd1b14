package dev.quorate.core.model;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Parts of arrays, and hashes of parts, against copies. */
class BytesLawTest {
    private static byte[] any(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void aPartBehavesLikeItsCopy() {
        forEachSeed(2_000, seed -> {
            Random random = new Random(seed);
            byte[] array = any(random, random.nextInt(700));
            int from = random.nextInt(array.length + 1);
            int length = random.nextInt(array.length - from + 1);
            byte[] expected = Arrays.copyOfRange(array, from, from + length);
            Bytes part = Bytes.partOf(array, from, length);
            Bytes copy = Bytes.owning(expected);
            Bytes other = Bytes.partOf(array, from, random.nextInt(array.length - from + 1));

            assertThat(part).isEqualTo(copy).hasToString(copy.toString());
            assertThat(part.hashCode()).isEqualTo(Arrays.hashCode(expected));
            assertThat(part.compareTo(other)).isEqualTo(Arrays.compareUnsigned(expected, other.toByteArray()));
            assertThat(part.unsafeArray()).isEqualTo(expected);
            assertThat(part.hex() + part.utf8()).isEqualTo(copy.hex() + copy.utf8());
            assertThat(part.asReadOnlyBuffer()).isEqualTo(ByteBuffer.wrap(expected));
            assertThat(part.asReadOnlyBuffer().position()).isZero();
            ByteBuffer twice = ByteBuffer.allocate(2 * length).put(expected);
            part.putInto(twice);
            assertThat(part.concat(part).toByteArray()).isEqualTo(twice.array());
            CRC32C ofPart = new CRC32C();
            part.addTo(ofPart);
            CRC32C ofCopy = new CRC32C();
            ofCopy.update(expected);
            assertThat(ofPart.getValue()).isEqualTo(ofCopy.getValue());
            assertThatThrownBy(() -> part.at(length)).isInstanceOf(IndexOutOfBoundsException.class);
        });
    }

    @Test
    void aPartSharesItsArrayUnlessThatIsMuchLonger() {
        byte[] record = new byte[100 + Bytes.SHARED_SLACK];
        assertThat(Bytes.partOf(record, 7, 100).backingArray()).isSameAs(record);
        assertThat(Bytes.partOf(record, 7, 99).backingArray()).hasSize(99);
        byte[] large = new byte[10_000];
        assertThat(Bytes.partOf(large, 7, 5_000).backingArray()).isSameAs(large);
        assertThat(Bytes.partOf(large, 7, 4_999).backingArray()).hasSize(4_999);
    }

    @Test
    void theHashOfAPrefixAndARangeIsThatOfTheirConcatenation() {
        forEachSeed(2_000, seed -> {
            Random random = new Random(seed);
            SipHash sipHash = new SipHash(Bytes.owning(any(random, SipHash.KEY_LENGTH)));
            KeyHash prefix = new KeyHash(random.nextLong(), random.nextLong());
            byte[] array = any(random, random.nextInt(300));
            int from = random.nextInt(array.length + 1);
            int length = random.nextInt(array.length - from + 1);
            ByteBuffer both = ByteBuffer.allocate(KeyHash.LENGTH + length)
                    .putLong(prefix.high())
                    .putLong(prefix.low())
                    .put(array, from, length);

            assertThat(sipHash.hash(prefix, array, from, length)).isEqualTo(sipHash.hash(both.array()));
        });
    }
}
