package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** SeaweedFS as a real S3 server with one bucket. It listens on loopback, and contacts nothing else. */
public final class Seaweed implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String KEY_ID = "quorate-test";
    public static final String SECRET = "secret-of-the-test-store";

    private static final List<String> SERVERS = List.of("s3", "master", "volume", "filer");

    private final int firstPort = FreePorts.firstOf(2 * SERVERS.size());
    private final Process process;
    private final S3Client client;

    /** Returns when it takes files. The test is skipped if the program is missing. */
    public static Seaweed start(Path folder) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(place -> Files.isExecutable(Path.of(place, "weed"))),
                "SeaweedFS is not installed");
        assertThat(System.getenv("AWS_EC2_METADATA_DISABLED"))
                .as("AWS_EC2_METADATA_DISABLED, which Maven sets")
                .isEqualTo("true");
        Seaweed seaweed = new Seaweed(Files.createDirectories(folder));
        try {
            await("SeaweedFS")
                    .pollInterval(Duration.ofMillis(250))
                    .failFast(() -> !seaweed.process.isAlive())
                    .ignoreExceptions()
                    .untilAsserted(seaweed::storeAFile);
            return seaweed;
        } catch (RuntimeException failed) {
            seaweed.close();
            throw new AssertionError(Files.readString(folder.resolve("log")), failed);
        }
    }

    private Seaweed(Path folder) throws IOException {
        Path users = Files.writeString(folder.resolve("s3.json"), """
        {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """.formatted(KEY_ID, SECRET));
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=64",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=" + users,
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (int index = 0; index < SERVERS.size(); index++) {
            command.add("-" + SERVERS.get(index) + ".port=" + (firstPort + 2 * index));
            command.add("-" + SERVERS.get(index) + ".port.grpc=" + (firstPort + 2 * index + 1));
        }
        client = S3Client.builder()
                .endpointOverride(endpoint())
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY_ID, SECRET)))
                .build();
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Orphans.started(process);
    }

    private void storeAFile() {
        if (client.listBuckets().buckets().isEmpty()) {
            client.createBucket(create -> create.bucket(BUCKET));
        }
        client.putObject(put -> put.bucket(BUCKET).key("ready"), RequestBody.fromString("ready"));
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + firstPort);
    }

    public S3Client client() {
        return client;
    }

    /** The contents of a node's section {@code snapshots}, without the braces. */
    public String settings() {
        return "store: 's3://%s/quorate', endpoint: '%s', accessKeyId: %s, secretAccessKey: %s"
                .formatted(BUCKET, endpoint(), KEY_ID, SECRET);
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
