package dev.quorate.cli.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What the system says about one process.
 *
 * @param foregroundGroup of its controlling terminal; not positive without one
 * @param input the name of its standard input; empty if that is unknown
 * @param arguments the program first
 */
record ProcessEntry(long parent, long group, long foregroundGroup, String input, List<String> arguments) {
    /** Empty if the process has ended, or is hidden from this user. */
    static Optional<ProcessEntry> find(long pid) {
        try {
            return Files.exists(Path.of("/proc/self/stat")) ? Optional.of(fromProc(pid)) : fromPs(pid);
        } catch (IOException | NumberFormatException unknown) {
            return Optional.empty();
        }
    }

    boolean isInBackground() {
        return foregroundGroup > 0 && foregroundGroup != group;
    }

    boolean hasOtherInputThan(ProcessEntry other) {
        return !input.isEmpty() && !other.input.isEmpty() && !input.equals(other.input);
    }

    private static ProcessEntry fromProc(long pid) throws IOException {
        Path folder = Path.of("/proc", Long.toString(pid));
        String stat = Files.readString(folder.resolve("stat"), StandardCharsets.ISO_8859_1);
        // The name in parentheses may contain blanks. After it come state, parent, group, session, terminal and its
        // foreground group.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        String arguments = Files.readString(folder.resolve("cmdline"), StandardCharsets.ISO_8859_1);
        return new ProcessEntry(
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[5]),
                input(folder),
                List.of(arguments.split("\0", -1)));
    }

    private static String input(Path folder) {
        try {
            return Files.readSymbolicLink(folder.resolve("fd/0")).toString();
        } catch (IOException ofAnotherUser) {
            return "";
        }
    }

    /** For macOS, which has no /proc. */
    static Optional<ProcessEntry> fromPs(long pid) throws IOException {
        Process ps = new ProcessBuilder(
                        "ps", "-o", "ppid=", "-o", "pgid=", "-o", "tpgid=", "-o", "args=", "-p", Long.toString(pid))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream output = ps.getInputStream()) {
            List<String> words = List.of(new String(output.readAllBytes(), StandardCharsets.ISO_8859_1)
                    .strip()
                    .split("\\s+", -1));
            return words.size() < 4
                    ? Optional.empty()
                    : Optional.of(new ProcessEntry(
                            Long.parseLong(words.get(0)),
                            Long.parseLong(words.get(1)),
                            Long.parseLong(words.get(2)),
                            "",
                            words.subList(3, words.size())));
        }
    }
}
