package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import java.util.List;
import picocli.CommandLine.Option;

/** A command that begins a build, and follows it. */
abstract class BuildCommand extends KvctlCommand {
    static final String WAITING =
            "It shows the progress of the build and what holds it up, and returns when all reachable nodes know that the index is ready. After Ctrl-C, the build goes on.";

    /** They take a minute. */
    private static final int MAX_RETRIES = 12;

    @Option(names = "--no-wait", description = "Return when the build has begun.")
    private boolean noWait;

    final ExitCode follow(AdminConnection admin, BucketIndex begun) throws InterruptedException {
        BucketIndex index = noWait
                ? begun
                : new BuildWait(admin, options(), Pace.retrying(MAX_RETRIES), BuildWait.AtObstacle.WAIT).await(begun);
        if (options().json()) {
            printJson(IndexText.json(index));
        } else {
            print(IndexText.table(List.of(index)));
        }
        IndexText.skippedNote(index).ifPresent(this::say);
        if (!index.index().getReady()) {
            say("queries fail until the build has ended; see how far it is: "
                    + options().inSameCluster("kvctl index ls"));
        }
        return ExitCode.OK;
    }
}
