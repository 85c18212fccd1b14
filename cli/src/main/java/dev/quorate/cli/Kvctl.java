package dev.quorate.cli;

import dev.quorate.cli.autoscale.AutoscaleGroup;
import dev.quorate.cli.autoscale.AutoscaleRunCommand;
import dev.quorate.cli.backup.BackupGroup;
import dev.quorate.cli.bucket.BucketGroup;
import dev.quorate.cli.bulk.ExportCommand;
import dev.quorate.cli.bulk.ImportCommand;
import dev.quorate.cli.cert.CertGroup;
import dev.quorate.cli.cluster.ClusterGroup;
import dev.quorate.cli.cluster.PingCommand;
import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.NetworkThread;
import dev.quorate.cli.dev.DevGroup;
import dev.quorate.cli.dev.LocalMachines;
import dev.quorate.cli.dynamodb.DynamodbCommand;
import dev.quorate.cli.hints.HintsGroup;
import dev.quorate.cli.index.IndexGroup;
import dev.quorate.cli.key.DelCommand;
import dev.quorate.cli.key.GetCommand;
import dev.quorate.cli.key.IncrCommand;
import dev.quorate.cli.key.KeyGroup;
import dev.quorate.cli.key.LockCommand;
import dev.quorate.cli.key.MgetCommand;
import dev.quorate.cli.key.MputCommand;
import dev.quorate.cli.key.PutCommand;
import dev.quorate.cli.key.QueryCommand;
import dev.quorate.cli.key.ScanCommand;
import dev.quorate.cli.key.SetGroup;
import dev.quorate.cli.key.TxnCommand;
import dev.quorate.cli.key.WatchCommand;
import dev.quorate.cli.kubernetes.ChartInstallation;
import dev.quorate.cli.link.LinkGroup;
import dev.quorate.cli.node.NodeGroup;
import dev.quorate.cli.redis.RedisCommand;
import dev.quorate.cli.repair.RepairGroup;
import dev.quorate.cli.repair.RescueGroup;
import dev.quorate.cli.snapshot.SnapshotGroup;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.ProcessArguments;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.StandardOutput;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.top.TopCommand;
import dev.quorate.cli.user.UserGroup;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The root of the command tree, and the one place where failures become messages and exit codes. */
@Command(
        name = "kvctl",
        description = "Quorate's command line: keys, buckets, clusters, development clusters, measurements.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionCommand.Provider.class,
        abbreviateSynopsis = true,
        synopsisSubcommandLabel = "COMMAND",
        optionListHeading = "%nOptions:%n",
        subcommands = {
            DevGroup.class,
            GetCommand.class,
            PutCommand.class,
            DelCommand.class,
            MgetCommand.class,
            MputCommand.class,
            KeyGroup.class,
            ClusterGroup.class,
            LinkGroup.class,
            RepairGroup.class,
            RescueGroup.class,
            HintsGroup.class,
            PingCommand.class
        },
        footer = {
            "",
            "Start here:",
            "  kvctl dev up",
            "  kvctl put hello world",
            "  kvctl get hello",
            "",
            "'kvctl COMMAND --help' explains a command.",
            "In all commands, ls and list mean the same, and so do rm and remove.",
            "",
            "Exit codes: 0 ok, 1 failure, 2 usage, 3 cannot connect, 4 not found, 5 too few replicas or nodes that"
                    + " refuse work, 6 a precondition did not hold, 7 denied, 8 deadline, 9 some of several failed, 130"
                    + " interrupted. Data is on standard output, everything else on standard error."
        })
public final class Kvctl {
    /** gRPC logs each connection that fails, which the command itself reports. A field, because a logger without references loses its level. */
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    /** The commands besides those of the annotation: see {@link #lateCommand}. */
    private static final List<String> LATE_COMMANDS = List.of(
            "incr",
            "txn",
            "set",
            "lock",
            "query",
            "index",
            "scan",
            "import",
            "export",
            "watch",
            "top",
            "node",
            "bucket",
            "backup",
            "snapshot",
            "cert",
            "user",
            "autoscale",
            "redis",
            "dynamodb",
            "bench",
            "sim",
            "completion",
            "version");

    static {
        // Picocli looks for converters to these by reflection, for each command it builds.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        GRPC_LOG.setLevel(Level.OFF);
        // Else Netty looks for other logging libraries in all jars.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    @Mixin(name = KvctlCommand.GLOBAL_OPTIONS)
    private final GlobalOptions options;

    private Kvctl(Terminal terminal) {
        options = new GlobalOptions(terminal);
    }

    public static void main(String[] arguments) {
        StandardOutput out = new StandardOutput();
        Terminal terminal = Terminal.ofProcess(out);
        int exitCode;
        try {
            exitCode = run(terminal, ProcessArguments.typed(arguments));
        } catch (CommandFailure unreadable) {
            exitCode = report(unreadable, terminal.err(), CommandSpec.create());
        }
        terminal.out().flush();
        if (out.failure().isPresent()) {
            terminal.err()
                    .println("kvctl: standard output is incomplete: "
                            + out.failure().get());
            exitCode = exitCode == 0 ? ExitCode.FAILURE.number() : exitCode;
        }
        NetworkThread.stop();
        // Not a plain return: a channel's threads that linger would cost every command a second.
        System.exit(exitCode);
    }

    /** @return the exit code */
    public static int run(Terminal terminal, String... arguments) {
        CommandLine line = namedCommand(terminal, arguments)
                .orElseGet(() -> beginsWithOwnCommand(arguments) ? tree(terminal, List.of()) : allCommands(terminal));
        int exitCode = line.execute(arguments);
        line.getOut().flush();
        line.getErr().flush();
        return exitCode;
    }

    /** The whole tree of commands, which help, completion and suggestions need. */
    static CommandLine allCommands(Terminal terminal) {
        return tree(terminal, LATE_COMMANDS);
    }

    private static CommandLine tree(Terminal terminal, List<String> lateCommands) {
        Kvctl root = new Kvctl(terminal);
        CommandLine line = new CommandLine(root, new Commands());
        for (String name : lateCommands) {
            Class<?> type = lateCommand(name);
            if (type != null) {
                line.addSubcommand(type);
            }
        }
        HelpSections.install(line);
        return configured(line, root.options);
    }

    /** Help and errors of such a command name no other one. */
    private static boolean beginsWithOwnCommand(String... arguments) {
        return arguments.length > 0
                && !LATE_COMMANDS.contains(arguments[0])
                && subcommand(Kvctl.class, arguments[0]) != null;
    }

    private static @Nullable Class<?> lateCommand(String name) {
        return switch (name) {
            case "incr" -> IncrCommand.class;
            case "txn" -> TxnCommand.class;
            case "set" -> SetGroup.class;
            case "lock" -> LockCommand.class;
            case "query" -> QueryCommand.class;
            case "index" -> IndexGroup.class;
            case "scan" -> ScanCommand.class;
            case "import" -> ImportCommand.class;
            case "export" -> ExportCommand.class;
            case "watch" -> WatchCommand.class;
            case "top" -> TopCommand.class;
            case "node" -> NodeGroup.class;
            case "bucket" -> BucketGroup.class;
            case "cert" -> CertGroup.class;
            case "user" -> UserGroup.class;
            case "backup" -> BackupGroup.class;
            case "snapshot" -> SnapshotGroup.class;
            case "autoscale" -> AutoscaleGroup.class;
            case "redis" -> RedisCommand.class;
            case "dynamodb" -> DynamodbCommand.class;
            case "bench" -> tool("dev.quorate.benchmarks.BenchCommand");
            case "sim" -> tool("dev.quorate.simulation.SimCommand");
            case "completion" -> CompletionCommand.class;
            case "version" -> VersionCommand.class;
            default -> null;
        };
    }

    /** A command of another module, by name so that other commands load none of its classes. Null if the module is not on the class path. */
    private static @Nullable Class<?> tool(String className) {
        try {
            return Class.forName(className);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    /**
     * A tree with one command, the one that the arguments name. To build all sixty takes longer than most of them run. Empty where the arguments ask for
     * anything else, or are wrong: then the whole tree answers.
     */
    static Optional<CommandLine> namedCommand(Terminal terminal, String... arguments) {
        GlobalOptions options = new GlobalOptions(terminal);
        CommandLine root = new CommandLine(CommandSpec.create().name("kvctl"), new Commands());
        root.addMixin(KvctlCommand.GLOBAL_OPTIONS, options);
        CommandLine group = root;
        Class<?> type = Kvctl.class;
        for (String argument : arguments) {
            Class<?> named = subcommand(type, argument);
            if (named == null) {
                // An option, or its value.
                continue;
            }
            if (named == CompletionCommand.class) {
                return Optional.empty();
            }
            if (Callable.class.isAssignableFrom(named)) {
                group.addSubcommand(named);
                configured(root, options);
                return understands(root, arguments) ? Optional.of(root) : Optional.empty();
            }
            CommandLine next = new CommandLine(CommandSpec.create(), new Commands());
            group.addSubcommand(argument, next);
            group = next;
            type = named;
        }
        return Optional.empty();
    }

    private static @Nullable Class<?> subcommand(Class<?> group, String name) {
        Class<?> synonym = null;
        for (Class<?> type : group.getAnnotation(Command.class).subcommands()) {
            String own = type.getAnnotation(Command.class).name();
            if (own.equals(name)) {
                return type;
            }
            if (CommandNames.areSynonyms(own, name)) {
                synonym = type;
            }
        }
        return synonym == null && group == Kvctl.class ? lateCommand(name) : synonym;
    }

    private static boolean understands(CommandLine line, String... arguments) {
        try {
            line.parseArgs(arguments);
            return true;
        } catch (ParameterException wrong) {
            return false;
        }
    }

    private static CommandLine configured(CommandLine line, GlobalOptions options) {
        Terminal terminal = options.terminal();
        CommandNames.addSynonyms(line);
        return line.setOut(writer(terminal.out()))
                .setErr(writer(terminal.err()))
                // "@file" is a value here, and picocli would read arguments from it.
                .setExpandAtFiles(false)
                .registerConverter(Path.class, new PathConverter())
                .registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(terminal.interactive())
                .setParameterExceptionHandler(new Failures(options))
                .setExecutionExceptionHandler(new Failures(options))
                .setExecutionStrategy(new CommandLine.RunLast());
    }

    /** No lambda, and neither is {@link Failures}: Java 17 leaves picocli's interfaces out of a class archive that has lambdas for them. */
    private static final class PathConverter implements ITypeConverter<Path> {
        @Override
        public Path convert(String name) {
            return RawText.path(name);
        }
    }

    /** Creates the commands, and hands them what they need from packages that they must not depend on. */
    private static final class Commands implements IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            return type == AutoscaleRunCommand.class
                    ? type.cast(new AutoscaleRunCommand(LocalMachines::new, ChartInstallation.opener(Kvctl::run)))
                    : CommandLine.defaultFactory().create(type);
        }
    }

    private record Failures(GlobalOptions options) implements IParameterExceptionHandler, IExecutionExceptionHandler {
        @Override
        public int handleParseException(ParameterException failure, String[] arguments) {
            return usage(failure, arguments, options.terminal());
        }

        @Override
        public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
            return failed(failure, options, command.getCommandSpec());
        }
    }

    private static int usage(ParameterException failure, String[] arguments, Terminal terminal) {
        CommandLine command = failure.getCommandLine();
        CommandFailure unknown = CommandNames.unknownCommand(command);
        if (unknown != null) {
            return report(unknown, terminal.err(), CommandSpec.create());
        }
        terminal.err().println("kvctl: " + withoutSecrets(String.valueOf(failure.getMessage())));
        if (Arrays.stream(arguments).anyMatch(argument -> argument.matches("--token(=.*)?"))) {
            terminal.err()
                    .println(
                            "next: put the token into KVCTL_TOKEN, or use --token-file: other users can read arguments");
        }
        UnmatchedArgumentException.printSuggestions(failure, command.getErr());
        command.getErr().flush();
        CommandSpec spec = command.getCommandSpec();
        boolean misread = failure instanceof MissingParameterException || failure instanceof UnmatchedArgumentException;
        if (misread && !spec.positionalParameters().isEmpty() && hasUnknownOption(spec, arguments)) {
            terminal.err()
                    .println("next: write a key or value that begins with - after --, for example: "
                            + spec.qualifiedName() + " -- -key");
        }
        terminal.err().println("see '" + command.getCommandSpec().qualifiedName() + " --help'");
        return ExitCode.USAGE.number();
    }

    /** It may be a key, which the parser then reports as missing. */
    private static boolean hasUnknownOption(CommandSpec spec, String... arguments) {
        return Arrays.stream(arguments)
                .takeWhile(argument -> !argument.equals("--"))
                .filter(argument -> argument.startsWith("-") && argument.length() > 1)
                .map(argument ->
                        argument.startsWith("--") ? argument.replaceFirst("=.*", "") : argument.substring(0, 2))
                .anyMatch(name -> spec.findOption(name) == null);
    }

    private static int failed(Exception failure, GlobalOptions options, CommandSpec command) {
        PrintStream err = options.terminal().err();
        options.terminal().out().flush();
        ExitCode exitCode = ExitCode.FAILURE;
        if (failure instanceof CommandFailure expected) {
            report(expected, err, command);
            exitCode = expected.exitCode();
        } else if (failure instanceof InterruptedException) {
            exitCode = ExitCode.INTERRUPTED;
            err.println("kvctl: interrupted");
        } else {
            String message = failure.getMessage();
            err.println("kvctl: " + failure.getClass().getSimpleName() + (message == null ? "" : ": " + message));
            if (!options.debug()) {
                err.println("next: run the same command with --debug, which prints the stack trace");
            }
        }
        if (options.debug()) {
            failure.printStackTrace(err);
        }
        return exitCode.number();
    }

    /** @return the exit code */
    private static int report(CommandFailure failure, PrintStream err, CommandSpec command) {
        String text = withoutSecrets(failure.text());
        String nextStep = failure.nextStep();
        err.println("kvctl: " + (nextStep == null ? text : Advice.withoutThatOfNodes(text)));
        if (nextStep != null) {
            err.println("next: " + Advice.forOptions(nextStep, command.optionsMap()::containsKey));
        }
        return failure.exitCode().number();
    }

    /** Messages quote arguments, which may hold a token or the password of a URL. */
    private static String withoutSecrets(String message) {
        return message.replaceAll("qt_[\\w-]{32,}", "qt_...").replaceAll("(?is)((?:redis|valkey)s?:/+).*@", "$1...@");
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, true, RawText.CHARSET);
    }
}
