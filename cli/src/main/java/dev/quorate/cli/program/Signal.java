package dev.quorate.cli.program;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The signals that kvctl passes on to its command. The JVM keeps SIGQUIT for itself. */
enum Signal {
    HUP,
    INT,
    TERM,
    USR1,
    USR2,
    ALRM,
    WINCH;

    /** A process that a signal has ended exits with this plus the signal's number. */
    static final int EXIT_BASE = 128;

    /** Whether the sender wants the command to end. A service takes the others as messages, such as SIGHUP to read its settings again. */
    boolean asksToEnd() {
        return this == INT || this == TERM;
    }

    /** Whether kvctl gives up if it gets the signal before its command runs. SIGHUP may then mean that the terminal is gone. */
    boolean cancels() {
        return asksToEnd() || this == HUP;
    }

    /** For the signals that cancel, whose numbers are the same on all systems. */
    int exitCode() {
        return switch (this) {
            case HUP -> EXIT_BASE + 1;
            case INT -> EXIT_BASE + 2;
            case TERM -> EXIT_BASE + 15;
            default -> throw new IllegalStateException(this + " does not end kvctl");
        };
    }

    /** @return false if a process did not get it, because it has ended or belongs to another user */
    boolean sendTo(List<ProcessHandle> processes) throws InterruptedException {
        if (this == TERM) {
            return processes.stream().filter(ProcessHandle::destroy).count() == processes.size();
        }
        // Java can send no other signal but SIGKILL. Every shell has kill built in.
        List<String> kill = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s " + name() + " \"$@\"", "sh"));
        processes.forEach(process -> kill.add(Long.toString(process.pid())));
        try {
            return new ProcessBuilder(kill)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noShell) {
            return false;
        }
    }
}
