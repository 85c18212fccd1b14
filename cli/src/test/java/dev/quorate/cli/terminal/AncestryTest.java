package dev.quorate.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@StartsProcesses
class AncestryTest {
    private static final String TERMINAL = "/dev/pts/0";

    /** Each process is its group and its command line, and is the parent of the next one. Group 9 has the foreground. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 1 -bash > 9 java
            true  | 9 java
            true  | 1 -bash > 9 /usr/bin/time > 9 java
            true  | 1 -bash > 2 sudo kvctl > 3 sudo kvctl > 9 java
            true  | 1 sshd > 9 bash -lc commands > 9 java
            false | 1 -bash > 9 bash deploy.sh > 9 java
            false | 1 -bash > 9 /bin/sh -e deploy.sh -c > 9 java
            false | 1 -bash > 9 python3 deploy.py > 9 java
            false | 1 -bash > 9 make > 9 /bin/sh -c commands > 9 java
            false | 1 -bash > 2 bash deploy.sh > 2 sudo kvctl > 3 sudo kvctl > 9 java
            false | 1 -bash > 9 bash deploy.sh > 2 timeout 60 kvctl > 2 java
            false | 1 sshd > 9 bash deploy.sh > 9 java
            """)
    void aCommandIsTypedByHandUnlessAScriptHasStartedIt(boolean byHand, String chain) {
        List<ProcessEntry> processes = new ArrayList<>();
        for (String process : chain.split(" > ", -1)) {
            List<String> words = List.of(process.split(" ", -1));
            processes.add(new ProcessEntry(
                    processes.size(), Long.parseLong(words.get(0)), 9, TERMINAL, words.subList(1, words.size())));
        }
        assertThat(isLastTypedByHand(processes)).isEqualTo(byHand);
    }

    @Test
    void aProgramThatGivesTheCommandATerminalOfItsOwnStandsForAPerson() {
        assertThat(isLastTypedByHand(List.of(
                        new ProcessEntry(0, 1, -1, "/dev/null", List.of("console")),
                        new ProcessEntry(1, 1, -1, TERMINAL, List.of("java")))))
                .isTrue();
    }

    @Test
    void theSystemNamesTheParentAndTheProgram() {
        ProcessHandle own = ProcessHandle.current();
        ProcessEntry found = ProcessEntry.find(own.pid()).orElseThrow();

        assertThat(found.parent())
                .isEqualTo(own.parent().map(ProcessHandle::pid).orElse(0L));
        assertThat(found.arguments().get(0)).endsWith("java");
        assertThat(ProcessEntry.find(Integer.MAX_VALUE)).isEmpty();
    }

    @Test
    void psSaysTheSame() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/bin/ps")), "ps is not installed");
        long pid = ProcessHandle.current().pid();

        assertThat(ProcessEntry.fromPs(pid).orElseThrow())
                .usingRecursiveComparison()
                .comparingOnlyFields("parent", "group")
                .isEqualTo(ProcessEntry.find(pid).orElseThrow());
    }

    /** The ids count from 1. */
    private static boolean isLastTypedByHand(List<ProcessEntry> processes) {
        return new Ancestry(pid -> pid == 0 ? Optional.empty() : Optional.of(processes.get((int) pid - 1)))
                .isTypedByHand(processes.size());
    }
}
