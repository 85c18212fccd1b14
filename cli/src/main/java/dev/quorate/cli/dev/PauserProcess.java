package dev.quorate.cli.dev;

import dev.quorate.cli.faults.Pauser;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.cli.local.ProcessIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Pauses a node again and again, in a process that outlives the command that started it. It ends with the node, or on SIGTERM. */
final class PauserProcess {
    /** In its output once the pauses have begun. */
    static final String BEGAN = "began ";

    private PauserProcess() {}

    static List<String> command(ProcessIdentity node, Pauses pauses) {
        List<String> command = new ArrayList<>(DetachedProcess.java("16m", PauserProcess.class.getName()));
        command.addAll(List.of(
                Long.toString(node.pid()),
                node.start(),
                pauses.length().toString(),
                pauses.period().toString()));
        return command;
    }

    /** @param arguments see {@link #command} */
    public static void main(String[] arguments) throws IOException {
        ProcessIdentity node = new ProcessIdentity(Long.parseLong(arguments[0]), arguments[1]);
        Pauses pauses = new Pauses(Duration.parse(arguments[2]), Duration.parse(arguments[3]));
        Pauser pauser = Pauser.start(node.pid(), node::alive, pauses);
        // This process ends only after its last signal, which could otherwise undo the next 'kvctl dev pause'.
        Runtime.getRuntime().addShutdownHook(new Thread(pauser::close));
        System.out.println(BEGAN + pauses);
        pauser.awaitEnd();
    }
}
