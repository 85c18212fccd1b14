package dev.quorate.cli.link;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import picocli.CommandLine.Command;

/** What this cluster sends. The other direction is in the status of the other cluster. */
@Command(
        name = "status",
        description = "Show the state of each link, and what this cluster still has to send.",
        footer = {
            "",
            "up          writes are sent as they happen",
            "copying     the same, but the other cluster may still lack older keys",
            "connecting  the other cluster is unreachable or not ready; keys wait",
            "refused     the cluster at these addresses cannot be linked; keys wait",
            "",
            "LAG is the age of the oldest write that has not arrived. DIFFERED counts the",
            "keys that the last comparison found missing or different in the other cluster.",
            "Exits with 5 if a link is connecting or refused, or a node does not answer.",
            "Exits with 9 if a bucket that should be carried is not, or followed users differ."
        })
final class LinkStatusCommand extends KvctlCommand {
    @Override
    protected ExitCode run() {
        LinkReport report = AdminConnection.once(options(), LinkReport::of);
        if (options().json()) {
            printJson(report.json());
        } else if (report.links().isEmpty() && report.silent().isEmpty()) {
            say("this cluster has no links; see 'kvctl link --help'");
        } else {
            print(report.text());
        }
        if (!report.silent().isEmpty() || !report.links().stream().allMatch(LinkSummary::connected)) {
            return ExitCode.UNAVAILABLE;
        }
        return report.links().stream().anyMatch(link -> link.missesBuckets() || link.usersBehind())
                ? ExitCode.PARTIAL
                : ExitCode.OK;
    }
}
