package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the commands share that change a number or a set. */
abstract class MutationCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String argument;

    @Mixin
    private QuorumOptions.WriteQuorum quorum;

    @Option(names = "--report", description = "Print on standard error which nodes stored the write.")
    private boolean report;

    final WriteOptions.Builder writeOptions() {
        Duration ttl = ttl();
        return ttl == null ? quorum.options() : quorum.options().setExpireAfter(Lifetimes.ofValue(ttl));
    }

    /** Null without the option. */
    abstract @Nullable Duration ttl();

    final boolean reports() {
        return report && !options().json();
    }

    final <A> A send(ClusterConnection cluster, ClusterConnection.Call<A> write) {

        Duration ttl = ttl();
        if (ttl != null) {
            LifetimeCheck.requireKept("--ttl", ttl, bucketType());
        }
        return WriteCommand.written(cluster, write);
    }

    final ExitCode printAnswer(String line, JsonObject json, Report answered) {
        if (options().json()) {
            json.add("report", Reports.json(answered));
            printJson(json);
        } else {
            printLine(line);
            if (report) {
                say(Reports.line(answered));
            }
        }
        return ExitCode.OK;
    }
}
