package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes that an operator does not see by reading the file. */
class HiddenMistakesTest extends ConfigFileFixture {
    private static final String VALID = "join: {seeds: [127.0.0.1], token: sixteen-characters}\n";

    @ParameterizedTest
    @ValueSource(strings = {"", " \r\n", "\ufeff", "---\n# later\n"})
    void anEmptyFileIsNamed(String text) {
        assertThat(problems(text)).singleElement().asString().contains("the file is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"loops:_2", "loops: 2_", "loops_: 2", "storage:\n__dir: data", "storage: {dir:_data}"})
    void aNoBreakSpaceIsNamedFirst(String line) {
        assertThat(problems(VALID + line.replace('_', '\u00a0') + "\n").get(0)).contains("no-break space");
    }

    @Test
    void aNoBreakSpaceIsAWarningInAPathAndNothingInAComment() throws Exception {
        read(VALID + "storage:\n  dir: data\u00a0\n# 1\u00a0GiB\n");

        assertThat(warnings).singleElement().asString().contains(":3: the line has a no-break space");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.1.1, 192.0.2.2, 1",
        "127.0.0.1, 192.0.2.2, 1",
        "127.0.1.1, 127.0.0.1, 1",
        "127.0.0.11, 127.0.0.12, 0",
        "192.0.2.1, 192.0.2.2, 0"
    })
    void aNameOfLoopbackIsAWarningUnlessTheNodesShareAMachine(String a, String b, int count) throws Exception {
        String yaml = """
            node: n1
            insecure: true
            members:
              - {id: n1, client: "a:7400", peer: "a:7401", admin: "a:7402"}
              - {id: n2, client: "b:7400", peer: "b:7401", admin: "b:7402"}
            """;
        NodeSettings settings = new ConfigFile(new YamlSection.Reading("", Map.of()), folder, false).settings(yaml);

        List<String> found = AddressWarnings.of(
                settings,
                name -> Optional.of(new Address(name.host().equals("a") ? a : b, 1)
                        .resolve()
                        .getAddress()));

        assertThat(found)
                .hasSize(count)
                .allMatch(warning -> warning.startsWith("a resolves to the loopback address " + a));
    }

    @ParameterizedTest
    @CsvSource({"auto, 1, 64", "auto, 15, 480", "64MiB, 15, 64"})
    void onlyAutoLetsTheMemoryForOperationsGrowWithTheLoops(String setting, int loops, long mebibytes)
            throws Exception {
        assertThat(read(VALID + "limits: {operationBytes: " + setting + "}")
                        .limits()
                        .operationBytesWith(loops))
                .isEqualTo(mebibytes << 20);
    }
}
