package dev.quorate.cli;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import picocli.CommandLine;

/** All commands of kvctl, built once for many runs, because that takes far longer than parsing. It suits runs that end with help or a usage error. */
final class WholeTree {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CommandLine root;

    WholeTree(Path folder) {
        root = Kvctl.allCommands(Run.terminal(folder, out, err));
    }

    CommandLine root() {
        return root;
    }

    Run run(String arguments) {
        out.reset();
        err.reset();
        int exitCode = root.execute(arguments.split(" "));
        root.getOut().flush();
        root.getErr().flush();
        return new Run(exitCode, out, err);
    }
}
