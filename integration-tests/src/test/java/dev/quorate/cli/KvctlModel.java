package dev.quorate.cli;

import dev.quorate.cli.terminal.Terminal;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine;

/** Gives tests in other packages kvctl's tree of commands, which is not public. */
public final class KvctlModel {
    private KvctlModel() {}

    public static CommandLine allCommands() {
        return Kvctl.allCommands(
                new Terminal(InputStream.nullInputStream(), System.out, System.err, Map.of(), Path.of(""), false));
    }
}
