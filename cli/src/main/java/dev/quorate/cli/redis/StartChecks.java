package dev.quorate.cli.redis;

import dev.quorate.certificates.Pem;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.sdk.QuorateClient;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What must hold before a gateway listens. Some libraries swallow errors, so a mistake is better found here than by the first command. */
final class StartChecks {
    private static final Duration SHORTEST_DEADLINE = Duration.ofMillis(100);
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]]+)]|([^:\\[\\]/]+)):([0-9]{1,5})");
    private static final int LAST_PORT = 65_535;

    private StartChecks() {}

    static void options(GatewayOptions options, InetSocketAddress listen) {
        CommandFailure.require(
                options.deadline.compareTo(SHORTEST_DEADLINE) >= 0
                        && options.deadline.compareTo(QuorateClient.LONGEST_TIMEOUT) <= 0,
                "--deadline must be 100ms to 30s, not " + DurationConverter.text(options.deadline));
        CommandFailure.require(
                options.certificate != null || options.certificateKey == null,
                "--listen-certificate-key needs --listen-certificate");
        CommandFailure.require(
                new HashSet<>(options.buckets).size() == options.buckets.size(),
                "a bucket is named twice, so two databases would share their keys");
        boolean guarded = options.passwordFile != null && options.certificate != null;
        if (!listen.getAddress().isLoopbackAddress() && !guarded && !options.insecure) {
            throw CommandFailure.usage(
                    "other machines can reach " + options.listen + ", and could use the buckets "
                            + (options.passwordFile == null ? "without a password" : "without TLS")
                            + "; the gateway was not started",
                    "add --password-file and --listen-certificate; or --insecure, if the network admits only the application");
        }
    }

    static InetSocketAddress address(String option, String text) {
        Matcher parts = ADDRESS.matcher(text);
        CommandFailure.require(
                parts.matches() && Integer.parseInt(parts.group(3)) <= LAST_PORT,
                option + " must be HOST:PORT, such as 127.0.0.1:6379 or [::1]:6379, not '" + text + "'");
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        InetSocketAddress address = new InetSocketAddress(host, Integer.parseInt(parts.group(3)));
        CommandFailure.require(!address.isUnresolved(), option + ": the host '" + host + "' is unknown");
        return address;
    }

    /** Clients can run scripts in this process, so it must not hold the key with which anybody could make an administrator. */
    static void authority(Path file) {
        try {
            if (!Pem.read(file).keys().isEmpty()) {
                throw CommandFailure.usage(
                        file + " contains the CA's key, which the gateway must not have; it was not started",
                        "run 'kvctl cert show --out ca.crt' and name that file with --ca; give the gateway a user of its own"
                                + " with 'kvctl user add NAME --write BUCKET' and --token-file");
            }
        } catch (PemException unusable) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(unusable.getMessage()), null, unusable);
        }
    }

    static void cluster(TimedTopology cluster, List<String> buckets, Consumer<String> log) {
        buckets.forEach(name -> bucket(name, cluster.bucket(name), log));
        int limitBytes = cluster.limits().getMaxRecordBytes();
        if (limitBytes < KeyState.LARGEST_RECORD_BYTES) {
            log.accept(
                    "warning: the cluster takes at most " + limitBytes + " bytes for a key with its whole value, and"
                            + " sessions and cached pages are often larger; to take more, set replication.maxRecord to 1MiB on all nodes");
        }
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
