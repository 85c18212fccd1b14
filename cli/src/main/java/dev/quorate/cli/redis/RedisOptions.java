package dev.quorate.cli.redis;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that only {@code kvctl redis} has. */
final class RedisOptions {
    @Option(
            names = {"-b", "--bucket"},
            required = true,
            paramLabel = "NAME",
            description = "A bucket of the type linearizable. The first is database 0, the next database 1, and so on.")
    List<String> buckets;

    @Option(
            names = "--independent-keys",
            description = "Allow KEYS, FLUSHDB and FLUSHALL, serve bulk calls beyond the limits of a transaction key by"
                    + " key, and run pipelined commands on different keys side by side. None of these is atomic.")
    boolean independentKeys;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "The address for Redis clients; port 0 takes a free one. Any but a loopback address needs"
                    + " --password-file and --listen-certificate, or --insecure. Default: 127.0.0.1:6379.")
    String listen = "127.0.0.1:6379";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "The password that clients must give, or two of them on two lines. A gateway with a token or"
                    + " a certificate needs this or --insecure.")
    @Nullable
    Path passwordFile;
}
