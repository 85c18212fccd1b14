package dev.quorate.cli.dynamodb;

import dev.quorate.cli.gateway.GatewayOptions;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the gateway for DynamoDB clients. Help loads this class without the gateway's jar, so it and its options must not name a class of that module. */
@Command(
        name = "dynamodb",
        description = "Serve the API of DynamoDB over HTTP, until the process is stopped.",
        footer = {
            "",
            "Each table is a linearizable bucket. The gateway stores nothing, so several may serve the same tables. It acts"
                    + " as the user of --token-file or --certificate, who must be an admin to create, change or delete"
                    + " tables. It refuses a --ca file with the CA's key. It reads the files of the token, the"
                    + " credentials and its own certificate again when they change.",
            "",
            "Once it serves, it prints its URL. On SIGTERM it answers the requests that have begun, and exits with 0.",
            "",
            "Examples:",
            "  kvctl dynamodb",
            "  kvctl dynamodb --namespace shop --ca ca.crt --token-file token --credentials-file keys",
            "  kvctl dynamodb --listen 0.0.0.0:8000 --credentials-file keys --listen-certificate gateway.pem"
        })
public final class DynamodbCommand extends KvctlCommand {
    @Mixin
    private DynamodbOptions dynamodb;

    @Mixin
    private GatewayOptions gateway;

    @Override
    protected ExitCode run() throws InterruptedException {
        DynamodbProcess.run(dynamodb, gateway, options());
        return ExitCode.OK;
    }
}
