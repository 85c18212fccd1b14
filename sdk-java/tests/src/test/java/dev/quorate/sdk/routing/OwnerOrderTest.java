package dev.quorate.sdk.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OwnerOrderTest {
    private final OwnerOrder order = new OwnerOrder();

    @Test
    void agreesWithTheVectorsOfNodesAndAllSdks() throws IOException {
        for (String line : vectors("order-vectors.csv", "lags_ms,shares,tries,far,draw,linearizable,order")) {
            List<List<Integer>> fields = Arrays.stream(line.split(",", -1))
                    .map(field -> Arrays.stream(field.split(" ", -1))
                            .map(Integer::valueOf)
                            .toList())
                    .toList();
            order.clear();
            for (int place = 0; place < fields.get(0).size(); place++) {
                order.add(
                        TimeUnit.MILLISECONDS.toNanos(fields.get(0).get(place)),
                        fields.get(1).get(place),
                        fields.get(2).get(place),
                        fields.get(3).get(place) == 1,
                        0);
            }
            int draw = fields.get(4).get(0);
            boolean linearizable = fields.get(5).get(0) == 1;

            assertThat(order.all(draw, linearizable)).as(line).isEqualTo(fields.get(6));
            assertThat(order.first(order.needsDraw() ? draw : 0, linearizable))
                    .as(line)
                    .isEqualTo(fields.get(6).get(0));
        }
    }

    @Test
    void drawsAgreeWithTheVectors() throws IOException {
        for (String line : vectors("draw-vectors.csv", "key_hex,draw")) {
            String[] fields = line.split(",", -1);
            assertThat(OwnerOrder.draw(HexFormat.of().parseHex(fields[0])))
                    .as(line)
                    .isEqualTo(Integer.parseInt(fields[1]));
        }
    }

    @Test
    @WithMistakes
    void theVectorsCatchAMistakeInTheDraw() throws IOException {
        drawsAgreeWithTheVectors();

        Planted.during(
                "ALL_KEYS_HAVE_ONE_DRAW",
                () -> assertThatThrownBy(this::drawsAgreeWithTheVectors).isInstanceOf(AssertionError.class));
    }

    @Test
    void theCostBreaksOnlyTheTiesThatThePlaceWouldBreak() {
        order.add(0, 100, 0, false, 9);
        order.add(0, 100, 0, false, 8);
        order.add(0, 100, 0, true, 4);
        order.add(0, 0, 0, false, 3);
        order.add(0, 100, 1, false, 2);
        order.add(OwnerOrder.HARMLESS_LAG_NANOS + 1, 100, 0, false, 1);

        assertThat(order.all(0, false)).containsExactly(1, 0, 2, 3, 4, 5);
        assertThat(order.all(0, true)).containsExactly(0, 1, 2, 3, 4, 5);
    }

    private static List<String> vectors(String file, String header) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../..", "integration-tests", "sdk-conformance", file));
        assertThat(lines).hasSizeGreaterThan(10).startsWith(header);
        return lines.subList(1, lines.size());
    }
}
