package dev.quorate.benchmarks.faults;

import dev.quorate.cli.terminal.CommandFailure;
import java.util.List;

/** A command of {@code kvctl dev} that breaks nodes in a way which a measurement can undo. */
record DevFault(List<String> words) {
    private static final List<String> COMMANDS = List.of("disk", "pause", "kill", "disturb", "partition");

    /** @param text for example {@code disk 2 --delay 100ms} */
    static DevFault parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+", -1));
        if (!COMMANDS.contains(words.get(0))) {
            throw CommandFailure.usage(
                    "the fault '" + text + "' does not begin with one of " + String.join(", ", COMMANDS),
                    "write it as after 'kvctl dev', for example --fault 'disk 2 --delay 100ms'");
        }
        return new DevFault(words);
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
