package dev.quorate.cli.hints;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.LostKeysNotice;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.PurgeHintsRequest;
import dev.quorate.proto.admin.v1.ReplayHintsRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that deliver or delete hints. They ask every node, since any one may store some. */
abstract class HintsCommand extends KvctlCommand {
    private static final String OWNER = "Only the hints for this node, for example n2. Default: for all.";

    /** Names the nodes that do not answer. */
    final <T> ExitCode askAll(ClusterConnection.Call<T> call, Consumer<T> answers) {
        try (AdminConnection admin = AdminConnection.of(options())) {
            List<AdminConnection.Silent> silent = admin.askAll(call, (node, answer) -> answers.accept(answer));
            silent.forEach(each -> say(each.node() + ": " + each.problem()));
            return silent.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE;
        }
    }

    /** For scripts that continue when all owners have the writes that they missed. */
    @Command(
            name = "wait",
            description = "Wait until all hints are delivered.",
            footer = {"", "Exits with 8 if hints are left after --for, with 5 if a node does not answer."})
    static final class Wait extends HintsCommand {
        private static final long PAUSE_MILLIS = 500;

        @Parameters(index = "0", arity = "0..1", paramLabel = "OWNER", description = OWNER)
        private @Nullable String owner;

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                defaultValue = "5m",
                description = "Time limit. Default: ${DEFAULT-VALUE}.")
        private Duration patience;

        @Override
        protected ExitCode run() throws InterruptedException {
            long giveUpAtNanos = System.nanoTime() + patience.toNanos();
            try (AdminConnection admin = AdminConnection.of(options())) {
                LostKeysNotice lostKeys = new LostKeysNotice(admin);
                while (true) {
                    HintKeepers keepers = HintKeepers.of(admin, owner);
                    if (keepers.keys() == 0 && keepers.silent().isEmpty()) {
                        say("no hints left");
                        return ExitCode.OK;
                    }
                    if (keepers.keys() > 0) {
                        lostKeys.news().forEach(this::say);
                    }
                    if (System.nanoTime() >= giveUpAtNanos) {
                        say(keepers.keys() + " hints left after " + DurationConverter.text(patience));
                        return keepers.silent().isEmpty() ? ExitCode.DEADLINE : ExitCode.UNAVAILABLE;
                    }
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        }
    }

    /** Nodes also do this themselves, some seconds after an owner returns. */
    @Command(
            name = "replay",
            description = "Deliver the hints for all reachable owners now.",
            footer = {
                "",
                "Nodes also do this themselves, some seconds after an owner returns. The limits",
                "of 'handoff' in the configuration apply. To wait for the end: kvctl hints wait"
            })
    static final class Replay extends HintsCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "OWNER", description = OWNER)
        private String owner = "";

        @Override
        protected ExitCode run() {
            ReplayHintsRequest request =
                    ReplayHintsRequest.newBuilder().setOwner(owner).build();
            return askAll(stubs -> stubs.hints().replayHints(request), answer -> {});
        }
    }

    /** For an owner that will never return. */
    @Command(
            name = "purge",
            description = "Delete the hints for an owner on all nodes.",
            footer = {
                "",
                "A hint can hold the only copy of a sloppy write, so this may lose",
                "acknowledged writes. It asks first; a script needs --yes.",
                "",
                "Example:",
                "  kvctl hints purge n2 --yes"
            })
    static final class Purge extends HintsCommand {
        @Parameters(index = "0", paramLabel = "OWNER", description = "Id of the owner, for example n2.")
        private String owner;

        @Option(names = "--yes", description = "Confirm the possible loss of acknowledged writes.")
        private boolean yes;

        @Override
        protected ExitCode run() {
            if (!yes) {
                Confirmation.require(
                        terminal(),
                        "The hints for " + owner + " are deleted, which may lose acknowledged writes.",
                        CommandFailure.usage(
                                "deleting the hints for " + owner
                                        + " may lose acknowledged writes; nothing was deleted",
                                "wait until they are delivered: kvctl hints wait " + owner + "; or add --yes"));
            }
            PurgeHintsRequest request =
                    PurgeHintsRequest.newBuilder().setOwner(owner).build();
            LongAdder purged = new LongAdder();
            ExitCode exitCode =
                    askAll(stubs -> stubs.hints().purgeHints(request), answer -> purged.add(answer.getPurged()));
            say(purged.sum() + " hints for " + owner + " deleted");
            return exitCode;
        }
    }
}
