package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.ProgressBar;
import dev.quorate.cli.terminal.SignalAsInterrupt;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.kv.v1.Topology;
import java.util.List;

/** Shows the progress of a build, until all reachable nodes know that its index is ready. The next query then works at any of them. */
final class BuildWait {
    private static final long POLL_MILLIS = 200;
    private static final String GOES_ON = "the build goes on without kvctl; see how far it is: kvctl index ls";

    private final AdminConnection admin;
    private final GlobalOptions options;
    private final Pace pace;
    private final AtObstacle atObstacle;
    private final ProgressBar bar;
    private String shownObstacle = "";

    enum AtObstacle {
        WAIT,
        /** When the obstacle has outlasted the retries of a request. */
        FAIL
    }

    BuildWait(AdminConnection admin, GlobalOptions options, Pace pace, AtObstacle atObstacle) {
        this.admin = admin;
        this.options = options;
        this.pace = pace;
        this.atObstacle = atObstacle;
        this.bar = new ProgressBar(options);
    }

    /** @return the index when it is ready */
    BucketIndex await(BucketIndex begun) throws InterruptedException {
        try (SignalAsInterrupt ignored = new SignalAsInterrupt()) {
            try {
                return follow(begun);
            } catch (InterruptedException interrupted) {
                bar.say(GOES_ON);
                throw interrupted;
            } catch (CommandFailure failure) {
                // An interrupt during a call cancels that call.
                if (Thread.interrupted()) {
                    bar.say(GOES_ON);
                    throw new InterruptedException();
                }
                throw failure.exitCode() == ExitCode.NOT_FOUND
                        ? failure
                        : new CommandFailure(failure.exitCode(), failure.text(), GOES_ON, failure);
            } finally {
                bar.endLine();
            }
        }
    }

    private BucketIndex follow(BucketIndex begun) throws InterruptedException {
        // From here on, a node that lacks the index has heard of its drop.
        pace.patiently(() -> BucketChanges.awaitNodes(
                admin, reachable(), buckets -> begun.in(buckets).isPresent(), options.timeout()));
        while (true) {
            BucketIndex now = pace.patiently(() -> look(begun));
            if (now.index().getReady()) {
                return now;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private BucketIndex look(BucketIndex begun) throws InterruptedException {
        // By its name, since a confirmed loss rebuilds it under another id.
        BucketIndex now = BucketIndex.find(
                        BucketChanges.list(admin), begun.bucket(), begun.index().getName())
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "the " + begun + " was dropped during its build",
                        "list the indexes: kvctl index ls"));
        String obstacle = now.index().getBuildObstacle();
        // On a line of its own, because a terminal cuts the bar at its edge.
        String standstill = "the build of " + now + " stands still: " + obstacle;
        if (!obstacle.isEmpty() && !obstacle.equals(shownObstacle)) {
            bar.say(standstill);
        }
        shownObstacle = obstacle;
        bar.show(now.percent(), 100, now + ": " + now.percent() + " % built" + (obstacle.isEmpty() ? "" : ", stalled"));
        if (!obstacle.isEmpty() && atObstacle == AtObstacle.FAIL) {
            throw new CommandFailure(ExitCode.UNAVAILABLE, standstill, null);
        }
        if (now.index().getReady()) {
            requireKnown(now);
        }
        return now;
    }

    private void requireKnown(BucketIndex ready) throws InterruptedException {
        List<String> late = BucketChanges.awaitNodes(
                admin,
                reachable(),
                buckets -> ready.in(buckets)
                        .filter(known -> known.index().getReady())
                        .isPresent(),
                options.timeout());
        if (!late.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    String.join(", ", late) + " did not confirm that the " + ready + " is ready",
                    null);
        }
    }

    /** As of now: nodes come and go during a long build. */
    private List<Topology.Node> reachable() {
        return ClusterChanges.withDisks(admin).stream()
                .filter(Member::getReachable)
                .map(member -> Topology.Node.newBuilder()
                        .setId(member.getId())
                        .setAdminAddress(member.getAdminAddress())
                        .build())
                .toList();
    }
}
