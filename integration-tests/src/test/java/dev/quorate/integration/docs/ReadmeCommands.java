package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The commands in the console blocks of the README and then of the tour. Each must end with exit code 0 and print what its page shows: {@code ...} matches any text, alone on
 * a line any number of lines, and columns may be wider.
 */
public record ReadmeCommands(List<Step> steps) {
    private static final Pattern BLOCK =
            Pattern.compile("^```console\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final String PROMPT = "$ ";
    private static final String ANYTHING = "...";

    /** By default these commands give up after a minute or less, which a starved machine can exceed. */
    private static final Pattern WAITING = Pattern.compile("kvctl dev (up|start|add|heal)\\b");

    /** One command of the README and its expected output. */
    record Step(String command, List<String> output) {
        Pattern expected() {
            String lines = output.stream()
                    .map(line -> line.equals(ANYTHING) ? "(?:.*\\n)*?" : line(line) + "\\n")
                    .collect(Collectors.joining());
            return Pattern.compile(lines);
        }

        private static String line(String text) {
            StringBuilder pattern = new StringBuilder();
            // Other programs may use some of these ports.
            Matcher special =
                    Pattern.compile("\\.\\.\\.|  +|127\\.0\\.0\\.1:74\\d\\d").matcher(text);
            int from = 0;
            while (special.find()) {
                pattern.append(Pattern.quote(text.substring(from, special.start())));
                String found = special.group();
                pattern.append(found.equals(ANYTHING) ? ".*" : found.startsWith(" ") ? " +" : "127\\.0\\.0\\.1:\\d+");
                from = special.end();
            }
            return pattern.append(Pattern.quote(text.substring(from)))
                    .append(" *")
                    .toString();
        }
    }

    /** The first block, which leaves a cluster running. */
    public static ReadmeCommands quickStart() throws IOException {
        return ofBlocks(0, 1);
    }

    static ReadmeCommands ofBlocks(int first, int endExclusive) throws IOException {
        List<Step> steps = new ArrayList<>();
        Matcher blocks = BLOCK.matcher(Files.readString(ThisRelease.CHECKOUT.resolve("README.md"))
                + Files.readString(ThisRelease.CHECKOUT.resolve("docs/start/tour.md")));
        for (int block = 0; block < endExclusive && blocks.find(); block++) {
            if (block < first) {
                continue;
            }
            for (String line : blocks.group(1).lines().toList()) {
                if (line.startsWith(PROMPT)) {
                    steps.add(new Step(line.substring(PROMPT.length()), new ArrayList<>()));
                } else {
                    steps.get(steps.size() - 1).output().add(line);
                }
            }
        }
        assertThat(steps).as("commands in the README").isNotEmpty();
        return new ReadmeCommands(steps);
    }

    /** A shell script that runs the commands with this kvctl, and leaves their outputs and exit codes in its folder. It goes on after a failure. */
    public String script(String kvctl) {
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < steps.size(); i++) {
            String command = WAITING.matcher(steps.get(i).command())
                    .replaceAll("$0 --wait " + Patience.LIMIT.toSeconds() + "s")
                    .replace("./kvctl", kvctl);
            script.append(PassingFailures.outlastInShell(command, i + ".out"));
            script.append("echo $code >%d.code\n".formatted(i));
        }
        return script.toString();
    }

    public void assertOutputsIn(Path folder) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String output = Files.readString(folder.resolve(i + ".out"));
            String code = Files.readString(folder.resolve(i + ".code")).strip();
            if (!code.equals("0") || !step.expected().matcher(output).matches()) {
                wrong.add("$ " + step.command() + "\nexit code " + code + ", and said:\n" + output
                        + "where the page has:\n" + String.join("\n", step.output()));
            }
        }
        assertThat(wrong).isEmpty();
    }
}
