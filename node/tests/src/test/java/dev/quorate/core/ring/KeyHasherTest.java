package dev.quorate.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the vectors that are published for authors of clients, which another implementation has computed. */
class KeyHasherTest {
    private static final Path DOCS = Path.of("..", "..", "docs");

    private record Vector(
            Bytes seed, int bucketId, String key, String hash, int slotOf1024, int slotOf65536, Bytes separator) {
        static Vector parse(String line) {
            String[] fields = line.split(",", -1);
            assertThat(fields).as(line).hasSize(8);
            return new Vector(
                    Bytes.owning(HexFormat.of().parseHex(fields[0])),
                    Integer.parseUnsignedInt(fields[1]),
                    fields[2],
                    fields[3],
                    Integer.parseInt(fields[4]),
                    Integer.parseInt(fields[5]),
                    Bytes.owning(HexFormat.of().parseHex(fields[7])));
        }

        KeyHash computed() {
            return new KeyHasher(seed).hash(new Key(bucketId, keyBytes()), separator);
        }

        private Bytes keyBytes() {
            if (key.startsWith("hex:")) {
                return Bytes.owning(HexFormat.of().parseHex(key.substring("hex:".length())));
            }
            byte[] counting = new byte[Integer.parseInt(key.substring("counting:".length()))];
            for (int i = 0; i < counting.length; i++) {
                counting[i] = (byte) i;
            }
            return Bytes.owning(counting);
        }
    }

    @Test
    void agreesWithThePublishedVectors() throws IOException {
        assertThat(publishedVectors()).hasSizeGreaterThan(15).allSatisfy(vector -> {
            KeyHash computed = vector.computed();
            assertThat(computed).hasToString(vector.hash());
            assertThat(computed.slot(10)).isEqualTo(vector.slotOf1024());
            assertThat(computed.slot(16)).isEqualTo(vector.slotOf65536());
        });
    }

    private static List<Vector> publishedVectors() throws IOException {
        return Files.readAllLines(DOCS.resolve("hash-vectors.csv")).stream()
                .skip(1)
                .map(Vector::parse)
                .toList();
    }
}
