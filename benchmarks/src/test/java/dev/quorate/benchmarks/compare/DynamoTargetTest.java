package dev.quorate.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.benchmarks.compare.DynamoTable.Request;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Against the real emulators: every request of the comparison is valid, and counts only if its answer has the items. */
@Tag("full")
class DynamoTargetTest {
    private final DynamoTable plain = new DynamoTable("plain", DynamoTrial.LARGE, 5, false);
    private final DynamoTable sorted = new DynamoTable("sorted", new DynamoTable.Shape(100, 4, 4), 8, true);

    @ParameterizedTest
    @EnumSource
    void countsErrorsAndAnswersThatLackItems(DynamoEmulator.Kind kind, @TempDir Path folder) throws Exception {
        assumeTrue(DynamoEmulator.runs(kind.name()), "needs " + kind);
        try (DynamoEmulator emulator = new DynamoEmulator(kind, folder.resolve("emulator"), kind.name())) {
            emulator.start();
            assertThat(failures(emulator, plain::get, 1)).isEqualTo(Map.of("ResourceNotFoundException", 1L));
            for (DynamoTable table : List.of(plain, sorted)) {
                assertThat(failures(emulator, item -> table.create(), 1)).isEmpty();
                try (Target target = connect(emulator, table::get)) {
                    Loads.awaitAnswer(target);
                }
                assertThat(failures(emulator, table::batchGet, 1)).isEqualTo(Map.of("MISSING", 1L));
                assertThat(failures(emulator, table::put, table.items())).isEmpty();
            }

            List<LongFunction<Request>> calls =
                    List.of(plain::update, plain::batchWrite, plain::batchGet, item -> plain.scan(), sorted::query);
            for (LongFunction<Request> call : calls) {
                assertThat(failures(emulator, call, 2))
                        .as(call.apply(0).operation())
                        .isEmpty();
            }
            if (kind.hasTransactions) {
                assertThat(failures(emulator, plain::transaction, 1)).isEmpty();
                assertThat(failures(emulator, plain::busyTransaction, 1)).isEmpty();
            }
            assertThat(failures(emulator, plain::get, plain.items() + 1)).isEqualTo(Map.of("MISSING", 1L));
        }
        assertThat(folder).isEmptyDirectory();
    }

    private static Map<String, Long> failures(DynamoEmulator emulator, LongFunction<Request> request, long items)
            throws InterruptedException {
        try (Target target = connect(emulator, request)) {
            return Loads.once(Target.Operation.PUT, target, 0, items);
        }
    }

    private static Target connect(DynamoEmulator emulator, LongFunction<Request> request) {
        return new DynamoTarget(emulator.address(1), "secret", Patience.LIMIT, request, request);
    }
}
