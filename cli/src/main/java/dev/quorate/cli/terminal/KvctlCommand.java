package dev.quorate.cli.terminal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command with the options of {@link GlobalOptions}. Subclasses print data and return an exit code, or throw. */
@Command(mixinStandardHelpOptions = true)
public abstract class KvctlCommand implements Callable<Integer> {
    /** Name under which the root command mixes in {@link GlobalOptions}. */
    public static final String GLOBAL_OPTIONS = "globalOptions";

    @Spec
    private CommandSpec spec;

    /** @throws CommandFailure for expected failures; any other exception is reported as a defect */
    protected abstract ExitCode run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        try {
            return statusOf(run());
        } catch (CommandFailure failure) {
            String general = failure.nextStep();
            throw general == null ? failure : failure.withNextStep(fitted(general));
        }
    }

    /** The next step after a failure, changed by what only this command knows. */
    protected String fitted(String nextStep) {
        return nextStep;
    }

    /** What the process exits with. A command that runs another program passes on that program's code. */
    protected int statusOf(ExitCode exitCode) {
        return exitCode.number();
    }

    protected final GlobalOptions options() {
        CommandSpec mixin =
                Objects.requireNonNull(spec.root().mixins().get(GLOBAL_OPTIONS), "the root has the options");
        return (GlobalOptions) mixin.userObject();
    }

    protected final Terminal terminal() {
        return options().terminal();
    }

    protected final CommandSpec spec() {
        return spec;
    }

    /** Prints data, to standard output. */
    protected final void print(Object text) {
        terminal().out().print(text);
    }

    /** Prints data, to standard output. */
    protected final void printLine(String line) {
        terminal().out().println(line);
    }

    /** Prints the whole output of a command with {@code -o json}. */
    protected final void printJson(JsonElement json) {
        terminal().out().println(json);
    }

    /** Prints a message, to standard error. */
    protected final void say(String line) {
        terminal().err().println(line);
    }

    /** Reports that a command's only result is in this file. */
    protected final void wrote(NewFile file) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("file", file.toString());
            printJson(json);
        } else {
            say("wrote " + file);
        }
    }

    /** Call before a secret or an export is printed. A shell creates the target of {@code >} readable by all; this restricts it to its owner. */
    protected final void protectOutput() {
        Path output = terminal().regularOutputFile().orElse(null);
        if (output != null) {
            try {
                Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("rw-------"));
            } catch (IOException | UnsupportedOperationException refused) {
                say(
                        "warning: other users may be able to read the file, which holds values or secrets: run chmod 600 on it");
            }
        }
    }
}
