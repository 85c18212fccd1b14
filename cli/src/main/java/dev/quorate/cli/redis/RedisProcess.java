package dev.quorate.cli.redis;

import dev.quorate.cli.gateway.ClientSecrets;
import dev.quorate.cli.gateway.GatewayOptions;
import dev.quorate.cli.gateway.GatewayProcess;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.gateway.store.SdkStore;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.server.Gateway;
import dev.quorate.redis.server.GatewaySettings;
import dev.quorate.redis.server.Passwords;
import dev.quorate.redis.steps.SdkListings;
import dev.quorate.sdk.QuorateClient;
import java.util.HashSet;

/** Puts the gateway for Redis clients together. */
final class RedisProcess {
    private RedisProcess() {}

    static void run(RedisOptions options, GatewayOptions common, GlobalOptions global) throws InterruptedException {
        CommandFailure.require(
                new HashSet<>(options.buckets).size() == options.buckets.size(),
                "a bucket is named twice, so two databases would share their keys");
        try (GatewayProcess process = new GatewayProcess(common, global)) {
            ClientSecrets secrets = new ClientSecrets("--password-file", "a password", options.passwordFile);
            ServerSettings server = process.settings(options.listen, secrets, /* uncountedBytes= */ 0);
            Passwords passwords = options.passwordFile == null
                    ? null
                    : process.watch("password", options.passwordFile, Passwords::new, Passwords::replace);
            QuorateClient client =
                    process.connect(cluster -> RedisStartChecks.cluster(cluster, options.buckets, process.log()));
            SdkStore store = new SdkStore(client, options.buckets.get(0), "kvctl redis");
            store.connect();
            RedisStartChecks.scripts(Interpreter::loadLibrary, process.log());
            GatewaySettings settings = new GatewaySettings(server, options.buckets, options.independentKeys, passwords);
            process.serve(
                    () -> Gateway.start(
                            settings,
                            store,
                            new SdkListings(store, server.deadline()),
                            Interpreter::open,
                            process.log()),
                    String.join(", ", options.buckets),
                    "redis",
                    "/0");
        }
    }
}
