package dev.quorate.cli.redis;

import dev.quorate.cli.gateway.GatewayOptions;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the gateway for Redis clients. Help loads this class without the gateway's jar, so it and its options must not name a class of that module. */
@Command(
        name = "redis",
        description = "Serve linearizable buckets to Redis clients, until the process is stopped.",
        footer = {
            "",
            "The gateway stores nothing, so several may serve the same buckets. It acts as the user of --token-file or"
                    + " --certificate, and refuses a --ca file with the CA's key. It reads the files of the token,"
                    + " the passwords and its own certificate again when they change.",
            "",
            "Once it serves, it prints its URL. On SIGTERM it answers the commands that have begun, and exits with 0.",
            "",
            "Examples:",
            "  kvctl bucket create web --type linearizable",
            "  kvctl redis --bucket web",
            "  kvctl redis --bucket web --ca ca.crt --token-file token --password-file passwords",
            "  kvctl redis --bucket web --listen 0.0.0.0:6379 --password-file passwords --listen-certificate gateway.pem"
        })
public final class RedisCommand extends KvctlCommand {
    @Mixin
    private RedisOptions redis;

    @Mixin
    private GatewayOptions gateway;

    @Override
    protected ExitCode run() throws InterruptedException {
        RedisProcess.run(redis, gateway, options());
        return ExitCode.OK;
    }
}
