package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Maven project outside the checkout gets the SDK from a repository, as any other library, and uses it beside the oldest gRPC and protobuf
 * that programs may have. All other tests use the newest.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class OwnProjectIT {
    private static final Path CHECKOUT = Path.of(System.getProperty("repository"));
    /** What this build has deployed to a folder. */
    private static final Path ARTIFACTS = CHECKOUT.resolve("target/repository");

    private static final String PROJECT = """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId>
              <artifactId>shop</artifactId>
              <version>1</version>
              <properties><maven.compiler.release>17</maven.compiler.release></properties>
              <repositories>
                <repository><id>quorate</id><url>file://ARTIFACTS</url></repository>
              </repositories>
              <dependencyManagement>
                <dependencies>
                  <dependency>
                    <groupId>dev.quorate</groupId><artifactId>quorate-bom</artifactId><version>0.1.0-SNAPSHOT</version>
                    <type>pom</type><scope>import</scope>
                  </dependency>
                  <dependency>
                    <groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>GRPC</version>
                    <type>pom</type><scope>import</scope>
                  </dependency>
                  <dependency>
                    <groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>PROTOBUF</version>
                    <type>pom</type><scope>import</scope>
                  </dependency>
                </dependencies>
              </dependencyManagement>
              <dependencies>
                <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId></dependency>
              </dependencies>
              <build>
                <plugins>
                  <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
                  <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
                </plugins>
              </build>
            </project>
            """;

    private static final String PROGRAM = """
            import dev.quorate.sdk.*;

            class Shop {
                public static void main(String[] arguments) throws Exception {
                    try (QuorateClient client = QuorateClient.builder().seeds(arguments[0]).build()) {
                        Bucket<String> store = client.bucket("default", Codec.utf8());
                        store.put("greeting", "hello");
                        System.out.println(store.get("greeting").value());
                        try {
                            client.bucket("nowhere").get("greeting");
                        } catch (QuorateException refused) {
                            System.out.println(refused.reason());
                        }
                    }
                }
            }
            """;

    @TempDir
    private Path folder;

    @AfterAll
    static void delete() throws IOException {
        try (Stream<Path> files = Files.walk(ARTIFACTS)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void usesTheSdkBesideOlderLibraries() throws Exception {
        assertThat(ARTIFACTS)
                .as("made by './mvnw verify', and not with -DskipTests")
                .isDirectory();
        String grpc = System.getProperty("grpc.oldest");
        String protobuf = System.getProperty("protobuf.oldest");
        assertThat(Files.readString(CHECKOUT.resolve("sdk-java/README.md")))
                .contains("gRPC " + grpc + " or newer and protobuf-java " + protobuf + " or newer");
        Files.writeString(
                folder.resolve("pom.xml"),
                PROJECT.replace("ARTIFACTS", ARTIFACTS.toString())
                        .replace("GRPC", grpc)
                        .replace("PROTOBUF", protobuf));
        Path sources = Files.createDirectories(folder.resolve("src/main/java"));
        Files.writeString(sources.resolve("Shop.java"), PROGRAM);

        // What the developer's own repository has is read there; the SDK stays out of it.
        run(List.of(
                CHECKOUT.resolve("mvnw").toString(),
                "-q",
                "-B",
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-Dmaven.repo.local.tail=" + System.getProperty("local.repository"),
                "-Dmaven.repo.local.tail.ignoreAvailability=true",
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
                "-Dmdep.outputFile=classpath"));
        String classPath = Files.readString(folder.resolve("classpath"));
        assertThat(classPath).contains("grpc-api-" + grpc, "protobuf-java-" + protobuf, "quorate-proto-kv");

        try (Cluster cluster = Cluster.start(
                Files.createDirectory(folder.resolve("cluster")), ClusterPlan.plaintextAtLevelOne(1, 72))) {
            Ended program = run(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    "target/classes:" + classPath,
                    "Shop",
                    cluster.node(1).clientAddress()));
            assertThat(program.out()).isEqualTo("hello\nBUCKET_NOT_FOUND\n");
        }
    }

    private Ended run(List<String> command) throws IOException, InterruptedException {
        Ended ended = Programs.run(
                command, Map.of("JAVA_HOME", System.getProperty("java.home")), folder, Duration.ofMinutes(3));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }
}
