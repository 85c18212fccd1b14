package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.routing.PartitionFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionKeysTest {
    private static ByteString bytes(String hex) {
        return ByteString.copyFrom(HexFormat.of().parseHex(hex));
    }

    @Test
    void keysAndCursorsAreThoseOfTheVectors() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("../../integration-tests/sdk-conformance/partition-vectors.csv"));

        assertThat(lines.subList(1, lines.size())).hasSizeGreaterThan(40).allSatisfy(line -> {
            String[] cells = line.split(",", -1);
            PartitionKeys keys = new PartitionKeys(
                    "default",
                    PartitionFormat.prefix(bytes(cells[1]), bytes(cells[0]).byteAt(0)));
            boolean isNumber = cells[2].equals("number");
            String given = isNumber ? cells[3] : bytes(cells[3]).toStringUtf8();
            SortKey sortKey = isNumber ? SortKey.of(Long.parseLong(given)) : SortKey.of(given);

            assertThat(keys.key(sortKey)).isEqualTo(bytes(cells[4]).toByteArray());
            EntryKey listed = new EntryKey(bytes(cells[4]), Integer.parseInt(cells[0], 16));
            assertThat(listed.partitionKey()).contains(bytes(cells[1]).toStringUtf8());
            assertThat(listed.sortKey()).contains(sortKey);
            assertThat(sortKey).hasToString(given).returns(isNumber, SortKey::isNumber);
            assertThat(List.of(keys.cursor(sortKey, false), keys.cursor(sortKey, true)))
                    .containsExactly(cells[5], cells[6]);
            assertThat(List.of(keys.sortKeyIn(cells[5], false), keys.sortKeyIn(cells[6], true)))
                    .containsOnly(sortKey);
        });
    }

    @ParameterizedTest
    @CsvSource({"100%/a, 100%", "a%20b/a, a%20b", "a%2f/a, a%2f", "%2/F, %2", "%%2F/a, %/", "undivided%2F,"})
    void aKeyThatNoHandleHasMadeKeepsItsOtherEscapeBytes(String key, String partitionKey) {
        assertThat(new EntryKey(ByteString.copyFromUtf8(key), '/')
                        .partitionKey()
                        .orElse(null))
                .isEqualTo(partitionKey);
    }
}
