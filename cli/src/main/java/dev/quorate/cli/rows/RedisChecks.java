package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.util.LinkedHashMap;
import java.util.Map;

/** Judges by the answers to INFO whether one scan of a server gives all keys, with their current values. */
final class RedisChecks {
    private final Row.Origin origin;
    private final boolean namesDatabase;
    private final boolean allowStale;
    private final RowSink sink;
    private Map<String, String> first = Map.of();
    private boolean begun;

    /** @param namesDatabase whether the user has chosen one, so that the keys of the others are left out on purpose */
    RedisChecks(Row.Origin origin, boolean namesDatabase, boolean allowStale, RowSink sink) {
        this.origin = origin;
        this.namesDatabase = namesDatabase;
        this.allowStale = allowStale;
        this.sink = sink;
    }

    /**
     * Call it after each read, and before that read's rows are passed on.
     *
     * @param info empty if the server refuses INFO
     * @param reconnected whether the read used another connection than the one before
     */
    void check(String info, boolean reconnected) {
        Map<String, String> fields = fields(info);
        if (!begun) {
            first = fields;
            checkOtherKeys();
        } else if (reconnected) {
            requireSameProcess(fields);
        }
        checkReplication(fields);
        if (!fields.getOrDefault("evicted_keys", "").equals(first.getOrDefault("evicted_keys", ""))) {
            sink.warn(origin, "the server has evicted keys during the import, so they may be missing");
        }
        begun = true;
    }

    private static Map<String, String> fields(String info) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String line : info.lines().toList()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return fields;
    }

    private void checkOtherKeys() {
        if (first.isEmpty()) {
            sink.warn(
                    origin,
                    "the server refuses INFO, so check yourself that it is no stale replica, and whether other databases or nodes have keys");
        }
        if ("1".equals(first.get("cluster_enabled"))) {
            Hazard.PARTIAL_SOURCE.stop(
                    sink,
                    origin,
                    "this is one node of a Redis Cluster, so each of the other primaries needs an import of its own",
                    "");
        }
        for (String name : first.keySet()) {
            if (!namesDatabase && name.matches("db\\d+") && !name.equals("db0")) {
                throw CommandFailure.usage(
                        origin + ": database " + name.substring(2) + " has keys, which would be left out",
                        "end the URL with the number of the database to import, such as /0");
            }
        }
    }

    /** Each process orders its keys by a random hash, so the cursor of one would skip keys in another. */
    private void requireSameProcess(Map<String, String> fields) {
        String process = first.get("run_id");
        if (process == null) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    origin
                            + ": the connection was opened again, and the server does not tell whether it has restarted; the import is incomplete",
                    "run the command again, or let the user call INFO");
        }
        if (!process.equals(fields.get("run_id"))) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    origin + ": the server has restarted, or another has taken its address; the import is incomplete",
                    "check that the server has all its data, and run the command again");
        }
    }

    private void checkReplication(Map<String, String> fields) {
        String link = fields.get("master_link_status");
        if (link == null) {
            return;
        }
        String replica = "this is a replica of "
                + BadRowException.quote(
                        fields.getOrDefault("master_host", "?") + ":" + fields.getOrDefault("master_port", "?"));
        if (link.equals("up")) {
            sink.warn(origin, replica + ", and may lack the latest writes of that primary");
            return;
        }
        String stale = replica + " that is not in sync with its primary, so its data may be old or incomplete";
        if (allowStale) {
            sink.warn(origin, stale);
            return;
        }
        // It is -1 if the replica has never reached its primary.
        String seconds = fields.getOrDefault("master_link_down_since_seconds", "");
        throw CommandFailure.precondition(
                origin + ": " + stale + (seconds.matches("\\d+") ? " (no link for " + seconds + "s)" : "")
                        + (begun ? "; the import is incomplete" : "; nothing was written"),
                "import from the primary, or wait for the replica; if the primary is lost for good, add --allow-stale");
    }
}
