package dev.quorate.cli.local;

import java.nio.file.Path;
import java.util.List;

/** The gateways that a local cluster may have, with their files in its folder. */
public enum GatewayKind {
    REDIS("redis", "Redis", 6379, "redis.password"),
    DYNAMODB("dynamodb", "DynamoDB", 8000, "dynamodb.keys");

    private final String command;
    private final String title;
    private final int usualPort;
    private final String secrets;

    GatewayKind(String command, String title, int usualPort, String secrets) {
        this.command = command;
        this.title = title;
        this.usualPort = usualPort;
        this.secrets = secrets;
    }

    /** The command of kvctl, and the option of {@code dev up}. */
    public String command() {
        return command;
    }

    public String title() {
        return title;
    }

    public int usualPort() {
        return usualPort;
    }

    /** See {@link CompanionFile}. */
    public Path file(ClusterFolder folder) {
        return folder.root().resolve(command + ".json");
    }

    public Path log(ClusterFolder folder) {
        return folder.root().resolve(command + ".log");
    }

    /** For the gateway's clients, in a cluster that needs tokens. */
    public Path secrets(ClusterFolder folder) {
        return folder.root().resolve(secrets);
    }

    /** In such a cluster, the gateway for DynamoDB clients is an admin, because it creates buckets. */
    public Path token(ClusterFolder folder) {
        return this == REDIS ? folder.token() : folder.root().resolve(command + ".token");
    }

    List<Path> files(ClusterFolder folder) {
        return List.of(file(folder), log(folder), secrets(folder), token(folder));
    }
}
