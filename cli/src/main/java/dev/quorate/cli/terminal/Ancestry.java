package dev.quorate.cli.terminal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Tells a command that a person has typed from one that a script has started in the same terminal. A shell with a prompt, sshd and a container
 * runtime give each command a process group of its own. A script, in whatever language, leaves its commands in its own group.
 *
 * @param processes finds a process by its id
 */
record Ancestry(LongFunction<Optional<ProcessEntry>> processes) {
    private static final Set<String> WRAPPERS = Set.of("sudo", "doas", "su", "runuser", "time", "timeout");
    private static final Set<String> SHELLS = Set.of("sh", "ash", "bash", "dash", "ksh", "zsh");
    private static final int MOST_WRAPPERS = 16;

    static Ancestry ofSystem() {
        return new Ancestry(ProcessEntry::find);
    }

    /** In doubt it is, since a needless question does less harm than a missing one. */
    boolean isTypedByHand(long pid) {
        Optional<ProcessEntry> own = processes.apply(pid);
        if (own.isEmpty()) {
            return true;
        }
        ProcessEntry command = own.get();
        if (command.isInBackground()) {
            // The system would stop it when it reads the answer.
            return false;
        }
        for (int wrappers = 0; wrappers < MOST_WRAPPERS; wrappers++) {
            Optional<ProcessEntry> parent = processes.apply(command.parent());
            if (parent.isEmpty()) {
                return true;
            }
            if (!isWrapper(parent.get().arguments())) {
                return parent.get().group() != command.group() || parent.get().hasOtherInputThan(command);
            }
            command = parent.get();
        }
        return true;
    }

    /** Such a program only runs the command line that it was given, so its own caller decides. */
    private static boolean isWrapper(List<String> arguments) {
        String program = arguments.get(0).substring(arguments.get(0).lastIndexOf('/') + 1);
        return WRAPPERS.contains(program)
                || SHELLS.contains(program)
                        && arguments.stream()
                                .skip(1)
                                .takeWhile(argument -> argument.startsWith("-"))
                                .anyMatch(option -> option.matches("-[a-z]*c[a-z]*"));
    }
}
