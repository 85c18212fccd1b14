package dev.quorate.core.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The SDKs test their copies of the function with the same files. */
class OwnerOrderTest {
    private static final Path SUITE = Path.of("../../integration-tests/sdk-conformance");

    @Test
    void ordersOwnersAsAllSdksDo() throws IOException {
        assertThat(rows("order-vectors.csv")).hasSize(200).allSatisfy(row -> {
            List<OwnerOrder.Owner> owners = IntStream.range(0, numbers(row[0]).size())
                    .mapToObj(i -> new OwnerOrder.Owner(
                            numbers(row[0]).get(i) * 1_000_000L,
                            numbers(row[1]).get(i),
                            numbers(row[2]).get(i),
                            numbers(row[3]).get(i) == 1))
                    .toList();
            assertThat(OwnerOrder.order(owners, Integer.parseInt(row[4]), row[5].equals("1")))
                    .isEqualTo(numbers(row[6]));
        });
    }

    @Test
    void drawsForAKeyAsAllSdksDo() throws IOException {
        assertThat(rows("draw-vectors.csv"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(
                                OwnerOrder.draw(Bytes.owning(HexFormat.of().parseHex(row[0]))))
                        .isEqualTo(Integer.parseInt(row[1])));
    }

    @Test
    void aCallIsWorthHedgingOnlyAtABetterOwner() {
        var fit = new OwnerOrder.Owner(0, 100, 0, false);
        var ramping = new OwnerOrder.Owner(0, 1, 0, false);
        var limping = new OwnerOrder.Owner(0, 0, 0, false);
        var late = new OwnerOrder.Owner(21_000_000, 100, 0, false);
        var all = List.of(fit, ramping, limping, late);

        assertThat(OwnerOrder.isWorthHedging(late, limping, all)).isTrue();
        assertThat(OwnerOrder.isWorthHedging(limping, ramping, all)).isTrue();
        assertThat(OwnerOrder.isWorthHedging(limping, late, all)).isFalse();
        assertThat(OwnerOrder.isWorthHedging(limping, limping, all)).isFalse();
        assertThat(OwnerOrder.isWorthHedging(ramping, fit, all)).isFalse();
    }

    private static List<String[]> rows(String file) throws IOException {
        return Files.readAllLines(SUITE.resolve(file)).stream()
                .skip(1)
                .map(line -> line.split(",", -1))
                .toList();
    }

    private static List<Integer> numbers(String cell) {
        return Arrays.stream(cell.split(" ")).map(Integer::valueOf).toList();
    }
}
