package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A primary of Valkey, node 1, and two replicas on loopback, in plaintext. Each syncs its append-only file after every group of writes. */
final class ValkeyCluster extends OtherStore {
    private static final String ADVICE =
            "run benchmarks/compare, which fetches Valkey, or name its server with --valkey";
    private static final int WAIT_MILLIS = 200;

    private final String program;
    private final String version;

    /** @param program a name on the PATH, or an absolute path */
    ValkeyCluster(Path folder, String program) throws InterruptedException {
        super("Valkey", folder, ADVICE);
        this.program = program;
        this.version = versionLine(program).replaceFirst(" server v=(\\S+).*", " $1");
    }

    /** Returns when both replicas sync what the primary writes. */
    @Override
    public void start() throws IOException, InterruptedException {
        super.start();
        try (Jedis primary = JedisTarget.connect(address(1), START_PATIENCE)) {
            primary.set("started", "yes");
            await(1, () -> primary.waitAOF(1, NODES - 1, WAIT_MILLIS).getValue() == NODES - 1);
        } catch (JedisException refused) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    version + " does not confirm a write with WAITAOF, so nothing was measured: "
                            + refused.getMessage(),
                    ADVICE,
                    refused);
        }
    }

    @Override
    List<String> command(int node) throws IOException {
        // The append-only file makes snapshots needless.
        String settings =
                format("""
                bind %s
                port %d
                appendonly yes
                appendfsync always
                save ""
                repl-diskless-sync-delay 0
                %s
                """, HOST, clientPort(node), node == 1 ? "" : "replicaof " + HOST + " " + clientPort(1));
        return List.of(
                program,
                Files.writeString(home(node).resolve("valkey.conf"), settings).toString());
    }

    /** For example "Valkey 9.1.0". */
    String version() {
        return version;
    }
}
