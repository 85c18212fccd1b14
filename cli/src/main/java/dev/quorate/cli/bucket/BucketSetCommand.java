package dev.quorate.cli.bucket;

import dev.quorate.cli.cluster.StageReplicasCommand;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes the change in any case, and warns if reads no longer overlap with writes. */
@Command(
        name = "set",
        description = "Change settings of a bucket; the others stay as they are.",
        footer = {
            "",
            "Nodes apply the change within seconds. --ttl does not change values that exist. To lower R"
                    + " without missing older writes: raise W, run 'kvctl repair start --wait', then lower R. For"
                    + " a lower N, or another type, separator, dictionary or maximum TTL, see 'kvctl bucket copy'.",
            "",
            "Examples:",
            "  kvctl bucket set carts --w 3",
            "  kvctl bucket set carts --n 3",
            "  kvctl bucket set carts --changes 3d",
            "  kvctl bucket set sessions --ttl none"
        })
final class BucketSetCommand extends StageReplicasCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The bucket.")
    private String name;

    @Option(
            names = "--n",
            paramLabel = "NUMBER",
            description =
                    "Stage more replicas (N), at most as many as the ring has. They take effect with 'kvctl cluster commit'.")
    private @Nullable Integer replicas;

    @Mixin
    private BucketOptions settings;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        BucketSettings changes = settings.settings();
        if (replicas != null) {
            if (!changes.equals(BucketSettings.getDefaultInstance())) {
                throw CommandFailure.usage(
                        "--n needs a commit, and cannot be combined with other settings; nothing was changed",
                        "raise N first, and change the other settings when that is done");
            }
            BucketChanges.checkName(name);
            return stageReplicas(name, replicas);
        }
        if (changes.equals(BucketSettings.getDefaultInstance())) {
            throw CommandFailure.usage(
                    "no setting is named; nothing was changed", "see the settings: kvctl bucket set --help");
        }
        Bucket before;
        Bucket after;
        try (AdminConnection admin = AdminConnection.of(options())) {
            before = BucketChanges.named(admin, name);
            confirmShorterFeed(before.getSettings(), changes);
            after = BucketChanges.update(admin, name, changes);
            if (changes.hasR() || changes.hasW()) {
                BucketWarnings.ofQuorums(after, admin.topology().getRowWidth()).ifPresent(this::say);
            }
            if (changes.hasChanges()) {
                // The next command of a script may ask any node for a cursor.
                List<String> late =
                        BucketChanges.awaitNodes(admin, after, options().timeout());
                if (!late.isEmpty()) {
                    say(String.join(", ", late) + " did not confirm the change in time, and may need a moment more");
                }
            }
        }
        if (options().json()) {
            printJson(BucketText.json(after));
        } else {
            print(BucketText.table(List.of(after)));
        }
        warn(after.getN(), before.getSettings(), after.getSettings());
        return ExitCode.OK;
    }

    private void confirmShorterFeed(BucketSettings before, BucketSettings changes) {
        long seconds = changes.getChanges().getSeconds();
        if (changes.hasChanges() && seconds < before.getChanges().getSeconds()) {
            confirmation.ask(
                    terminal(),
                    seconds == 0
                            ? "The change feed of bucket " + name + " is deleted, and all its cursors expire."
                            : "The change feed of bucket " + name
                                    + " loses its older changes, and cursors that need them expire.");
        }
    }

    private void warn(int n, BucketSettings before, BucketSettings after) {
        if (before.getR() + before.getW() <= n) {
            return; // reads could miss writes before, too
        }
        if (after.getR() + before.getW() <= n) {
            String set = options().inSameCluster("kvctl bucket set " + name);
            int w = Math.max(after.getW(), n - after.getR() + 1);
            say("warning: reads may miss older writes: R=" + after.getR() + " plus the former W=" + before.getW()
                    + " is not above N=" + n + ". To avoid that, raise W first, repair, then lower R:\n  "
                    + set + " --r " + before.getR() + " --w " + w + "\n  "
                    + options().inSameCluster("kvctl repair start --wait") + "\n  "
                    + set + " --r " + after.getR());
        } else if (after.getR() + after.getW() <= n) {
            say("warning: reads may miss acknowledged writes from now on: R=" + after.getR() + " plus W=" + after.getW()
                    + " is not above N=" + n);
        }
    }
}
