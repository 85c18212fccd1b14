package dev.quorate.cli.redis;

import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.gateway.StartChecks;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.proto.kv.v1.Topology;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What must hold for Redis clients, beside the {@link StartChecks} of every gateway. */
final class RedisStartChecks {
    private RedisStartChecks() {}

    static void cluster(TimedTopology cluster, List<String> buckets, Consumer<String> log) {
        buckets.forEach(name -> bucket(name, cluster.bucket(name), log));
        StartChecks.recordLimit(cluster, "sessions and cached pages are often larger", log);
    }

    /** Sessions and most caches need no scripts, so the gateway starts without them. */
    static void scripts(Runnable loadLua, Consumer<String> log) {
        try {
            loadLua.run();
        } catch (Refusal unusable) {
            log.accept("warning: scripts cannot run, so locks and rate limiters will fail with this error: "
                    + unusable.getMessage());
        }
    }

    private static void bucket(String name, Topology.@Nullable Bucket bucket, Consumer<String> log) {
        if (bucket == null) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "there is no bucket " + name
                            + " in which the gateway's user has a right; the gateway was not started",
                    "kvctl bucket create " + name + " --type linearizable, or: kvctl user set USER --write " + name);
        }
        TypeName type = TypeName.of(bucket.getType());
        if (type != TypeName.linearizable) {
            throw CommandFailure.usage(
                    "bucket " + name + " has the type " + type
                            + ", and only linearizable buckets can answer DEL, EXPIRE and"
                            + " SET NX exactly; the gateway was not started",
                    "kvctl bucket create NAME --type linearizable");
        }
        if (!bucket.getSeparator().isEmpty()) {
            throw CommandFailure.usage(
                    "bucket " + name + " has a separator, so the hashes of its keys cannot serve as cursors of SCAN;"
                            + " the gateway was not started",
                    "kvctl bucket create NAME --type linearizable");
        }
        if (bucket.getExpiresByDefault()) {
            log.accept("warning: the gateway ignores the default TTL of bucket " + name
                    + "; as in Redis, a key expires only if a command says so");
        }
    }
}
