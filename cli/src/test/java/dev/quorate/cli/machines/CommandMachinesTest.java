package dev.quorate.cli.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.StartsProcesses;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs({OS.LINUX, OS.MAC})
@StartsProcesses
class CommandMachinesTest {
    private static final String ONE =
            "{\n \"name\": \"vm-é\",\n \"host\": \"10.0.0.7\", \"rack\": \"a\", \"since\": \"2030-01-31T12:00:00Z\" }";
    private static final Machine MACHINE =
            new Machine("vm-é", "10.0.0.7", "a", Instant.parse("2030-01-31T12:00:00Z"), false);

    @TempDir
    Path folder;

    private Machines program(String lines, Duration timeLimit) throws IOException {
        Path file = Files.writeString(folder.resolve("my machines"), "#!/bin/sh\ncd \"${0%/*}\"\n" + lines + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return new CommandMachines(file, timeLimit);
    }

    private Machines program(String lines) throws IOException {
        return program(lines, Patience.LIMIT);
    }

    @Test
    void theProgramGetsTotalsAndNames() throws Exception {
        Machines machines = program("echo \"$# $*\" >>calls");
        machines.total("rack1", 5);
        machines.release(new Machine("vm 7", "h", "a", null, false));
        assertThat(folder.resolve("calls")).hasContent("3 total rack1 5\n2 release vm 7\n");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true"})
    void theListIsReadHoweverItWasSaved(String charset, boolean mark) throws Exception {
        Files.writeString(
                folder.resolve("list"),
                (mark ? "\uFEFF[" : "[") + ONE.replace("\n", "\r\n") + "]  \r\n\r\n",
                Charset.forName(charset));
        assertThat(program("echo noise >&2; cat list").list().machines()).containsExactly(MACHINE);
    }

    @Test
    void theFormsOfCommonToolsAreUnderstood() {
        assertThat(MachineList.parse(ONE).machines()).containsExactly(MACHINE);
        assertThat(MachineList.parse(ONE + "\n{\"name\":7,\"host\":null,\"rack\":\"b\",\"size\":1}")
                        .machines())
                .containsExactly(MACHINE, new Machine("7", "7", "b", null, false));
        assertThat(MachineList.parse("{\"machines\":[],\"racks\":[\"a\"]}"))
                .isEqualTo(new Inventory(List.of(), List.of("a"), Map.of()));
        for (String since : List.of("1896091200", "2030-01-31 13:00:00+0100", "2030-01-31T04:00:00.000-08:00")) {
            assertThat(MachineList.parse(ONE.replace("2030-01-31T12:00:00Z", since))
                            .machines())
                    .containsExactly(MACHINE);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' '                                              | is empty
            Refreshing state []                              | has "Refreshing" in place of machine 1
            [{"name":"a","rack":"r"}                         | is not JSON at line 1
            null                                             | has null in place of machine 1
            [{"Name":"a"}]                                   | lacks "name" of machine 1
            [{"name":"a"}]                                   | lacks "rack" of a
            [{"name":"--all","rack":"r"}]                    | begins with no
            {"name":"a","rack":"r"} {"name":"a","rack":"r"}  | has the machine a twice
            {"name":"a","rack":"r","since":"01/02/2030"}     | a time with its zone
            """)
    void aWrongListIsRefusedWithItsCause(String text, String cause) {
        assertThatThrownBy(() -> MachineList.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void failuresQuoteTheProgram() {
        assertThatThrownBy(() -> program("echo locked >&2; exit 75").total("a", 1))
                .isInstanceOf(Machines.NotYet.class)
                .hasMessageEndingWith("is not done yet: locked");
        assertThatThrownBy(() -> program("echo '[]'; echo quota >&2; exit 3").list())
                .hasMessageEndingWith("exit code 3: quota");
        assertThatThrownBy(() -> program("head -c 5000000 /dev/zero").list())
                .hasMessageEndingWith("printed more than 4 MiB");
        assertThatThrownBy(() -> new CommandMachines(folder.resolve("none"), Duration.ZERO))
                .hasMessageEndingWith("does not exist");
    }

    @Test
    void aProgramThatHangsIsKilled() {
        assertThatThrownBy(
                        () -> program("exec sleep 602", Duration.ofMillis(200)).list())
                .hasMessageEndingWith("was killed after 200ms");
        await().until(() -> ProcessHandle.current()
                .children()
                .noneMatch(child -> child.info().commandLine().orElse("").endsWith("sleep 602")));
    }
}
