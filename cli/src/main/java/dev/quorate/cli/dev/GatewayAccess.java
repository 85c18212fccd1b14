package dev.quorate.cli.dev;

import com.google.gson.JsonObject;
import dev.quorate.cli.bucket.BucketSpec;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.GatewayKind;
import dev.quorate.cli.terminal.TokenFile;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.proto.admin.v1.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How a gateway of a local cluster reaches its buckets, and how clients reach the gateway. */
record GatewayAccess(ClusterFolder folder, GatewayKind kind) {
    /** Laravel keeps its cache in database 1. */
    private static final List<String> DATABASES = List.of("redis", "redis-1");

    private static final int SECRET_BYTES = 24;

    /** AWS's SDKs send nothing without credentials, so it is also the secret where none is checked. */
    private static final String ACCESS_KEY = "dev";

    private static final String REGION = "us-east-1";

    /** Those that must exist before the gateway starts. */
    List<Bucket> buckets() {
        return kind == GatewayKind.REDIS
                ? BucketSpec.parseAll(
                        DATABASES.stream().map(name -> name + ":linearizable").toList())
                : List.of();
    }

    boolean lacksToken() {
        return isSecure() && !Files.exists(kind.token(folder));
    }

    /** Without them, every account of the machine could use the token, which only this one may read. */
    void createSecrets() throws IOException {
        if (isSecure() && !Files.exists(kind.secrets(folder))) {
            byte[] secret = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(secret);
            String line = (kind == GatewayKind.REDIS ? "" : ACCESS_KEY + " ")
                    + HexFormat.of().formatHex(secret);
            DurableFiles.replace(kind.secrets(folder), line + "\n", FileMode.OWNER_ONLY);
        }
    }

    List<String> optionsForClients() {
        return isSecure()
                ? List.of(
                        (kind == GatewayKind.REDIS ? "--password-file=" : "--credentials-file=") + kind.secrets(folder))
                : List.of();
    }

    List<String> optionsForNodes() {
        List<String> options = new ArrayList<>(
                isSecure()
                        ? List.of("--ca=" + folder.publicAuthority(), "--token-file=" + kind.token(folder))
                        : List.of("--ca=none"));
        if (kind == GatewayKind.REDIS) {
            options.add("--independent-keys");
            DATABASES.forEach(name -> options.add("--bucket=" + name));
        }
        return options;
    }

    /** That of Redis has the password, if there is one and this account may read it. */
    String urlForClients(int port) {
        return kind == GatewayKind.REDIS
                ? "redis://"
                        + secrets().map(password -> "default:" + password + "@").orElse("") + "127.0.0.1:" + port + "/0"
                : "http://127.0.0.1:" + port;
    }

    void addTo(JsonObject status, int port) {
        status.addProperty(kind.command() + "Url", urlForClients(port));
        if (kind == GatewayKind.DYNAMODB && secrets().isPresent()) {
            status.addProperty("dynamodbAccessKey", ACCESS_KEY);
            status.addProperty("dynamodbSecret", awsSecret());
        }
    }

    /** A first command for the user. */
    String example(String url) {
        return kind == GatewayKind.REDIS
                ? "redis-cli -u " + url + " set hello world"
                : "AWS_ACCESS_KEY_ID=" + ACCESS_KEY + " AWS_SECRET_ACCESS_KEY=" + awsSecret()
                        + " aws dynamodb list-tables --region " + REGION + " --endpoint-url " + url;
    }

    /** Turns AWS's SDKs to the gateway. It replaces the user's credentials, so a program that overlooks the endpoint cannot change tables at AWS. */
    void pointAws(Map<String, String> variables, String url) {
        String region = variables.getOrDefault("AWS_REGION", variables.getOrDefault("AWS_DEFAULT_REGION", REGION));
        variables
                .keySet()
                .removeAll(List.of("AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN", "AWS_PROFILE", "AWS_DEFAULT_PROFILE"));
        variables.put("AWS_ENDPOINT_URL_DYNAMODB", url);
        variables.put("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "false");
        variables.put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
        variables.put("AWS_SECRET_ACCESS_KEY", awsSecret());
        variables.putIfAbsent("AWS_REGION", region);
        variables.putIfAbsent("AWS_DEFAULT_REGION", region);
    }

    private String awsSecret() {
        return secrets().stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(ACCESS_KEY + " "))
                .map(line -> line.substring(ACCESS_KEY.length()).strip())
                .findFirst()
                .orElse(ACCESS_KEY);
    }

    private Optional<String> secrets() {
        return Files.isReadable(kind.secrets(folder))
                ? Optional.of(TokenFile.read(kind.secrets(folder)).strip())
                : Optional.empty();
    }

    private boolean isSecure() {
        return Credentials.caOf(folder) != null;
    }
}
