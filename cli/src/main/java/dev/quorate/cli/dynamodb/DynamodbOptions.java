package dev.quorate.cli.dynamodb;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that only {@code kvctl dynamodb} has. */
final class DynamodbOptions {
    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Separates the tables of applications: a table is the bucket NAME.TABLE, and the bucket NAME"
                    + " has the definitions of the tables. Default: dynamodb.")
    String namespace = "dynamodb";

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "The address for DynamoDB clients; port 0 takes a free one. Any but a loopback address needs"
                    + " --credentials-file and --listen-certificate, or --insecure. Default: 127.0.0.1:8000.")
    String listen = "127.0.0.1:8000";

    @Option(
            names = "--credentials-file",
            paramLabel = "FILE",
            description = "Take only requests that are signed with these credentials. Each line has an access key, a"
                    + " space and its secret. A gateway with a token or a certificate needs this or --insecure.")
    @Nullable
    Path credentialsFile;
}
