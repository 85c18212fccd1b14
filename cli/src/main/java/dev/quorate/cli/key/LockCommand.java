package dev.quorate.cli.key;

import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command under a lease. Unlike the other commands on keys it uses the SDK, because renewals must outlast the failure of a node. */
@Command(
        name = "lock",
        description = "Run a command while holding a lease on a key.",
        footer = {
            "",
            "Needs a bucket of the type linearizable. The command gets the fencing number in QUORATE_FENCE; it is higher"
                    + " than that of every earlier holder. The lease is renewed while the command runs, and released"
                    + " when it ends.",
            "",
            "If the lease is lost or about to run out, the command and its children get SIGTERM, and SIGKILL a sixth of"
                    + " the TTL later, or at most 10s. Only the fencing number stops a command whose kvctl was killed or"
                    + " suspended.",
            "",
            "Exits with the command's code, with 6 if the lease has another holder, and with 8 if it was lost.",
            "",
            "Example:",
            "  kvctl lock nightly --bucket names --ttl 30s -- ./job"
        })
public final class LockCommand extends KeyCommand {
    private static final Duration LONGEST_GRACE = Duration.ofSeconds(10);

    @Parameters(index = "0", paramLabel = "KEY", description = "The key of the lease.")
    private String argument;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments. Write -- before them.")
    private List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "How long the lease outlasts a holder that has died. Default: 30s.")
    private Duration ttl = Duration.ofSeconds(30);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Wait this long for a lease that has another holder. Default: fail at once.")
    private Duration wait = Duration.ZERO;

    private int commandStatus;

    @Override
    protected ExitCode run() throws InterruptedException {
        Key key = key(argument);
        Lifetimes.of("--ttl", ttl);
        List<Endpoint> endpoints = Endpoint.checked(options());
        Duration grace = Collections.min(List.of(ttl.dividedBy(6), LONGEST_GRACE));
        try (QuorateClient client = client(endpoints);
                LeasedProcess process = new LeasedProcess(take(client, key), grace, terminal())) {
            commandStatus = process.run(command);
        }
        return ExitCode.OK;
    }

    @Override
    protected int statusOf(ExitCode exitCode) {
        return commandStatus;
    }

    private QuorateClient client(List<Endpoint> endpoints) {
        Credentials credentials = endpoints.get(0).credentials();
        try {
            return credentials
                    .configure(QuorateClient.builder())
                    .seeds(endpoints.stream().map(Endpoint::toString).toList())
                    .requestTimeout(Collections.min(List.of(options().timeout(), QuorateClient.LONGEST_TIMEOUT)))
                    .build();
        } catch (IllegalArgumentException unusable) {
            throw new CommandFailure(
                    ExitCode.USAGE, unusable.getMessage() + "\nthe command was not run", null, unusable);
        }
    }

    private Lease take(QuorateClient client, Key key) {
        try {
            return client.bucket(bucket()).lease(key.bytes().toByteArray(), ttl, wait, null);
        } catch (QuorateException failure) {
            String nextStep = switch (failure.reason()) {
                case PRECONDITION_FAILED -> "wait for the lease with --wait DURATION";
                case WRONG_BUCKET_TYPE, BUCKET_NOT_FOUND ->
                    "name a bucket with --bucket; to add one: kvctl bucket create NAME --type linearizable";
                default -> null;
            };
            throw new CommandFailure(
                    exitCode(failure),
                    failure.getMessage() + " [" + failure.reason() + "]\nthe command was not run",
                    nextStep,
                    failure);
        }
    }

    private static ExitCode exitCode(QuorateException failure) {
        return switch (failure.reason()) {
            case PRECONDITION_FAILED -> ExitCode.PRECONDITION;
            // A script would take exit code 6 for another holder, and never notice the wrong type.
            case WRONG_BUCKET_TYPE, KEY_EMPTY, KEY_TOO_LARGE, REQUEST_INVALID -> ExitCode.USAGE;
            case BUCKET_NOT_FOUND -> ExitCode.NOT_FOUND;
            case CONNECT_FAILED -> ExitCode.CANNOT_CONNECT;
            case TOKEN_UNKNOWN, RIGHT_MISSING -> ExitCode.DENIED;
            case DEADLINE, OUTCOME_UNKNOWN -> ExitCode.DEADLINE;
            default -> failure.retryable() ? ExitCode.UNAVAILABLE : ExitCode.FAILURE;
        };
    }
}
