package dev.quorate.cli.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.StorageReport;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.CompactNodeRequest;
import dev.quorate.proto.admin.v1.CompactNodeResponse;
import dev.quorate.proto.admin.v1.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compacts one node after the other, so that the other replicas of each key keep their speed. */
@Command(
        name = "compact",
        description = "Merge the data of nodes now, which returns the space of old records to the file system.",
        footer = {
            "",
            "Nodes also do this by themselves, and serve meanwhile. The command takes one node at a time, and shows its progress."
                    + " After Ctrl-C, that node continues. Expired and deleted values take space until the node has removed them: the command says how much waits, and until when.",
            "Exits with 5 if a node restarts, with 8 if work is left after --for, and with 9 if only some nodes failed.",
            "",
            "Example:",
            "  kvctl node compact n2"
        })
public final class NodeCompactCommand extends KvctlCommand {
    private static final long POLL_MILLIS = 250;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(2);

    @Mixin
    private final NamedNodes nodes = new NamedNodes();

    @Option(
            names = "--no-wait",
            description = "Start at all these nodes at once, and return. 'kvctl node status' shows the progress.")
    private boolean noWait;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "24h",
            description = "Time limit for each node. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Override
    protected ExitCode run() throws InterruptedException {
        Table table = new Table("NODE", "DATA", "DISK BEFORE", "DISK", "RESULT");
        JsonArray all = new JsonArray();
        List<CommandFailure> failures = new ArrayList<>();
        Map<String, WaitingReport> waitingByNode = new LinkedHashMap<>();
        try (AdminConnection admin = AdminConnection.of(options())) {
            for (Member member : nodes.members(admin)) {
                JsonObject json = new JsonObject();
                json.addProperty("node", member.getId());
                try {
                    StorageReport before = status(admin, member);
                    WaitingReport waiting = start(admin, member);
                    StorageReport after = noWait
                            ? status(admin, member)
                            : awaitEnd(admin, member, before.status().getBoot());
                    table.row(
                            member.getId(),
                            after.data(),
                            before.disk(),
                            after.disk(),
                            noWait ? "started" : waiting.result());
                    json.addProperty(
                            "diskInUseBytesBefore",
                            before.status().getDiskUsage().getInUseBytes());
                    after.addTo(json);
                    waiting.addTo(json);
                    waitingByNode.put(member.getId(), waiting);
                } catch (CommandFailure failure) {
                    failures.add(failure);
                    table.row(member.getId(), "-", "-", "-", failure.text());
                    json.addProperty("problem", failure.text());
                }
                all.add(json);
            }
        }
        if (!failures.isEmpty() && failures.size() == all.size()) {
            throw failures.get(0);
        }
        if (options().json()) {
            printJson(all);
        } else {
            print(table);
            sayWhatWaits(waitingByNode);
        }
        return failures.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private void sayWhatWaits(Map<String, WaitingReport> waitingByNode) {
        List<String> lines = new ArrayList<>();
        waitingByNode.forEach((node, waiting) -> lines.addAll(waiting.lines(node, Instant.now())));
        lines.forEach(this::say);
        if (!lines.isEmpty()) {
            say("next: once these records are removed, compact again, or leave their space to the nodes' own merges");
        }
    }

    private static WaitingReport start(AdminConnection admin, Member member) {
        CompactNodeResponse begun = admin.callAt(
                member.getAdminAddress(), stubs -> stubs.node().compactNode(CompactNodeRequest.getDefaultInstance()));
        return new WaitingReport(begun.getWaitingList(), Instant.now());
    }

    private StorageReport awaitEnd(AdminConnection admin, Member member, long boot) throws InterruptedException {
        long startNanos = System.nanoTime();
        long nextLineNanos = startNanos;
        String shown = "";
        while (true) {
            StorageReport now = status(admin, member);
            if (now.status().getBoot() != boot) {
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        member.getId() + " restarted, so its compaction may be incomplete",
                        "continue it: kvctl node compact " + member.getId());
            }
            if (!now.status().hasCompaction()) {
                return now;
            }
            String line = now.compaction(member.getId());
            if (!line.equals(shown) && System.nanoTime() - nextLineNanos >= 0) {
                say(line);
                shown = line;
                nextLineNanos = System.nanoTime() + BETWEEN_LINES.toNanos();
            }
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(patience) >= 0) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        "the compaction of " + member.getId() + " is not complete after "
                                + DurationConverter.text(patience) + "; the node continues",
                        "see its progress: kvctl node status");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static StorageReport status(AdminConnection admin, Member member) {
        return new StorageReport(admin.callAt(member.getAdminAddress(), Stubs::getNodeStatus));
    }
}
