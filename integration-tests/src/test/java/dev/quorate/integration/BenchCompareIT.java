package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.integration.Programs.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Whether {@code benchmarks/compare} runs to its end with the installed Valkey and etcd. What it measures here means nothing. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
final class BenchCompareIT {
    @TempDir
    Path folder;

    @Test
    void measuresEveryStoreAndDrawsTheSameChartFromTheSavedResult() throws Exception {
        assumeTrue(
                Programs.run(List.of("sh", "-c", "valkey-server --version && etcd --version"), Map.of())
                                .exitCode()
                        == 0,
                "needs valkey-server and etcd");

        String report = compare("--peers valkey,etcd --mixes A --keys uniform --key-count 200 --in-flight 4 --rounds 1"
                + " --warm-up 1s --duration 200ms --timeout 30s --save result.json --svg first.svg");

        JsonObject result = JsonParser.parseString(Files.readString(folder.resolve("result.json")))
                .getAsJsonObject();
        assertThat(objects(result, "stores")).hasSize(4).allSatisfy(store -> {
            assertThat(report).contains(store.get("promise").getAsString());
            assertThat(objects(store, "turns")).hasSize(2).allSatisfy(turn -> {
                assertThat(turn.getAsJsonObject("failures").keySet()).isEmpty();
                assertThat(turn.get("residentBytes").getAsLong()).isPositive();
            });
        });
        assertThat(folder.resolve(".quorate/compare/valkey")).doesNotExist();
        assertThat(folder.resolve(".quorate/compare/etcd")).doesNotExist();
        assertThat(compare("--from result.json --svg second.svg")).isEqualTo(report);
        assertThat(Files.readString(folder.resolve("second.svg")))
                .contains(">Valkey ", ">etcd ", "uniform, 1 KB")
                .isEqualTo(Files.readString(folder.resolve("first.svg")));
    }

    private String compare(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("repository") + "/benchmarks/compare"));
        command.addAll(List.of(arguments.split(" ")));
        Ended ended = Programs.run(command, Map.of("KVCTL_BUILD", "never"), folder, Duration.ofMinutes(5));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    private static List<JsonObject> objects(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }
}
