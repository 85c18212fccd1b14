package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Maven project outside the checkout gets the SDK from a repository, as any other library. It uses the SDK beside stubs of its own, with the oldest gRPC
 * and protobuf that programs may have, and with those of Spring Boot. All other tests use the newest.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class OwnProjectIT {
    private static final Path CHECKOUT = Path.of(System.getProperty("repository"));
    /** What this build has deployed to a folder. */
    private static final Path ARTIFACTS = CHECKOUT.resolve("target/repository");

    private static final Path PROJECT = CHECKOUT.resolve("integration-tests/src/test/data/own-project");
    private static final String GRPC = System.getProperty("grpc.oldest");
    private static final String PROTOBUF = System.getProperty("protobuf.oldest");
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";
    private static final String OUTPUT_BEFORE_JSON = "own fields: 1\nhello\ngreeting\nPRECONDITION_FAILED\n";

    private static Cluster cluster;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(@TempDir Path nodes) throws IOException {
        cluster = Cluster.start(nodes, ClusterPlan.of(1, 72).inThisJvm());
    }

    @BeforeEach
    void copyTheProject() throws Exception {
        assertThat(ARTIFACTS)
                .as("made by './mvnw verify -Pfull', and not with -DskipTests")
                .isDirectory();
        run("cp", "-R", PROJECT + "/.", ".");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        try (Stream<Path> files = Files.walk(ARTIFACTS)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void usesTheSdkBesideTheOldestLibrariesAndWithoutJackson() throws Exception {
        assertThat(Files.readString(CHECKOUT.resolve("sdk-java/README.md")))
                .contains("gRPC " + GRPC + " or newer and protobuf-java " + PROTOBUF + " or newer");

        cluster.administer("bucket", "create", "carts", "--type", "set");
        Files.writeString(folder.resolve("src/main/java/FirstCart.java"), cartOfTheReadme());

        String classPath = build("oldest");

        assertThat(classPath).contains("grpc-netty-shaded-" + GRPC, "protobuf-java-" + PROTOBUF, "quorate-proto-kv");
        assertThat(missingFrom(classPath)).isNotEmpty().allMatch(line -> line.contains("JacksonCodecs"));
        assertThat(java(classPath, "Shop")).startsWith(OUTPUT_BEFORE_JSON + "Codec.json needs Jackson 3");
        assertThat(java(classPath, "FirstCart")).isEqualTo("[book]\n");
    }

    @Test
    void usesJsonAndTracingWithTheLibrariesOfSpringBoot() throws Exception {
        run("cp", "spring/TracedShop.java", CHECKOUT + "/examples/java/TracingListener.java", "src/main/java");

        String classPath = build("spring");

        assertThat(missingFrom(classPath)).isEmpty();
        assertThat(java(classPath, "Shop")).isEqualTo(OUTPUT_BEFORE_JSON + "{\"name\":\"book\",\"count\":2}\n");
        assertThat(java(classPath, "TracedShop"))
                .isEqualTo("get default UNSET\nput default UNSET\ndelete nowhere ERROR\n");
    }

    /** The first program of the SDK's page, with the address and the credentials of this cluster. */
    private static String cartOfTheReadme() throws IOException {
        Matcher program = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(CHECKOUT.resolve("sdk-java/README.md")));
        String localCluster = "QuorateClient.builder().seeds(\"127.0.0.1:7400\")";
        assertThat(program.find()).isTrue();
        assertThat(program.group(1)).contains(localCluster);
        return program.group(1).replace(localCluster, "Shop.builder()");
    }

    /** Returns the class path of the dependencies. */
    private String build(String profile) throws IOException, InterruptedException {
        // What the developer's own repository has is read there; the SDK stays out of it.
        run(
                CHECKOUT.resolve("mvnw").toString(),
                "-q",
                "-B",
                "-P" + profile,
                "-Dartifacts=" + ARTIFACTS.toUri(),
                "-Dgrpc.oldest=" + GRPC,
                "-Dprotobuf.oldest=" + PROTOBUF,
                "-Dspring-boot.version=" + System.getProperty("spring-boot.version"),
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                // Maven would prefer an installed SDK of the same version to the one of this build.
                "-Dmaven.repo.local.tail=" + ARTIFACTS + "," + System.getProperty("local.repository"),
                "-Dmaven.repo.local.tail.ignoreAvailability=true",
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=classpath");
        return Files.readString(folder.resolve("classpath"));
    }

    private static Set<String> missingFrom(String classPath) throws IOException {
        List<Path> jars = Stream.of(classPath.split(":")).map(Path::of).toList();
        Path sdk = jars.stream()
                .filter(jar -> jar.getFileName().toString().startsWith("quorate-sdk-"))
                .findFirst()
                .orElseThrow();
        return Linkage.missing(sdk, "dev/quorate/sdk/.*\\.class", jars);
    }

    private String java(String classPath, String program) throws IOException, InterruptedException {
        return run(
                        System.getProperty("java.home") + "/bin/java",
                        QUICK_COMPILER,
                        "-cp",
                        "target/classes:" + classPath,
                        program)
                .out();
    }

    private Ended run(String... command) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of(
                "JAVA_HOME", System.getProperty("java.home"),
                "MAVEN_OPTS", System.getenv().getOrDefault("MAVEN_OPTS", "") + " " + QUICK_COMPILER,
                "SEED", cluster.seeds(),
                "CA", cluster.operator().publicAuthority().toString(),
                "TOKEN", cluster.operator().token());
        Ended ended = Programs.run(List.of(command), environment, folder, Duration.ofMinutes(20));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }
}
