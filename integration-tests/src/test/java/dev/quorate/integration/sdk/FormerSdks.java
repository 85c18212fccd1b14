package dev.quorate.integration.sdk;

import dev.quorate.integration.process.FormerRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * The SDKs of a former release. Their drivers use the whole API of that release, so they stand for the programs that were written for it. Both are built with
 * the tools of today's SDK.
 *
 * @param folder has the sources, in the {@link ToolCache}
 * @param errors the page with the table of reasons
 * @param work gets what is not cached
 */
public record FormerSdks(Path folder, Path suite, Path errors, Path work) {
    /** These expect wrong results: that a plain put leaves a sibling, or that an update succeeds although its first write may return. */
    private static final Set<String> CORRECTED = Set.of(
            "A put replaces the client's own last write, and not what others wrote since",
            "A carried context that the node refuses is dropped",
            "An update that does no harm twice begins again at another node",
            "A counter goes on through another node, and counts once",
            "A set is sent again as it is: made anew, it could undo what others did in between");

    public static FormerSdks unpack(FormerRelease release, Path work) throws IOException, InterruptedException {
        String suite = release == FormerRelease.WITHOUT_TYPES ? "sdk-conformance" : "integration-tests/sdk-conformance";
        String errors =
                release.compareTo(FormerRelease.WITHOUT_WINDOWS) <= 0 ? "docs/errors.md" : "docs/reference/errors.md";
        Path folder = ToolCache.folderOf(
                "former-sdks",
                List.of(release.name(), Files.readString(Sdk.REPOSITORY.resolve("integration-tests/upgrade-from"))),
                empty -> release.unpack(
                        empty, "sdk-python", "sdk-go", "sdk-typescript", "sdk-java/src/main", suite, errors));
        return new FormerSdks(folder, folder.resolve(suite), folder.resolve(errors), Files.createDirectories(work));
    }

    /** Those of that release that leave the nodes running. */
    List<Situation> situations() throws IOException {
        return Situation.in(suite.resolve("situations.txt"), errors).stream()
                .filter(situation -> !situation.disturbsNodes() && !CORRECTED.contains(situation.name()))
                .map(situation -> situation.with(lines -> lines.map(FormerSdks::forToday)))
                .toList();
    }

    /**
     * The cluster has more buckets. Of the refusals that used up all retries, only that of an overloaded node does so in each release. And today's SDKs move
     * calls away from a node whose connection takes long to open. A slow machine must decide no step, so time has no upper bound, and routes may take a while to settle.
     */
    private static Situation.Line forToday(Situation.Line line) {
        return new Situation.Line(line.text()
                .replace(
                        "} -> {atOwners: true, writtenAt: 4, streams: 4}",
                        ", eventually: true} -> {atOwners: true, writtenAt: 4, allStreams: 4}")
                .replaceAll("(millis: \\{from: \\d+), to: \\d+", "$1")
                .replace("watched: true} -> {writtenAt: 3}", "watched: true, eventually: true} -> {writtenAt: 3}")
                .replace(", timeout: 10000}", "}")
                .replace("read {touch: 900000} -> {expiresIn: null}", "read {touch: 100000} -> {expiresIn: null}")
                .replace("timeout: 2000} -> {error: DEADLINE", "timeout: 4500} -> {error: DEADLINE")
                .replace("DEADLINE, unknown: true, millis: {from: 1900", "DEADLINE, unknown: true, millis: {from: 4400")
                .replaceAll("buckets: \"carts,default[a-z,]*\"", "buckets: \"%BUCKETS\"")
                .replace(
                        "NOT_ENOUGH_REPLICAS_ALIVE, reads: true, times: 9999", "OVERLOADED, reads: true, times: 9999"));
    }

    /** The drivers of all four languages. */
    SdkDrivers allSdks() throws IOException, InterruptedException {
        FormerJavaSdk java = FormerJavaSdk.of(javaClasses());
        return new SdkDrivers().add(", former SDK", this::sdk).addJava(", former SDK", java::startDriver);
    }

    /** Today's driver with the former SDK for Java, in a process of its own. */
    public DriverProcess javaSdk() throws IOException, InterruptedException {
        return JavaDriver.inProcessWith(javaClasses());
    }

    private Path javaClasses() throws IOException, InterruptedException {
        return ToolCache.folderOf(
                "former-java-sdk", List.of(folder.toString(), Runtime.version().toString()), classes -> {
                    Stream<String> options = Stream.of(
                            "-proc:none",
                            "-encoding",
                            "UTF-8",
                            "-cp",
                            System.getProperty("java.class.path"),
                            "-d",
                            classes.toString());
                    try (Stream<Path> files = Files.walk(folder.resolve("sdk-java/src/main/java"))) {
                        Stream<String> sources = files.map(Path::toString).filter(file -> file.endsWith(".java"));
                        String[] arguments = Stream.concat(options, sources).toArray(String[]::new);
                        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
                            throw new IOException("javac has failed for " + folder);
                        }
                    }
                });
    }

    /** The former driver with the former SDK. */
    SdkDrivers.Starter sdk(Sdk sdk) throws IOException, InterruptedException {
        Path former = folder.resolve(sdk.folder);
        Path built = switch (sdk) {
            case PYTHON -> {
                Sdk.succeed("cp -R '" + former + "' .", work, work);
                PythonEnvironment.toRun(work.resolve(sdk.folder));
                yield work.resolve(sdk.folder);
            }
            case GO ->
                ToolCache.folderOf(
                        "former-go-driver",
                        List.of(folder.toString()),
                        empty -> sdk.succeedOrSkip(
                                "go build -ldflags=-s -o '" + empty.resolve(sdk.driver) + "' ./internal/driver",
                                work,
                                former));
            case TYPESCRIPT -> TypeScriptBuild.of(former);
        };
        return () -> new DriverProcess(sdk.driver, built);
    }

    /** The former driver with today's SDK, which it uses from outside as any program does. */
    SdkDrivers.Starter program(Sdk sdk) throws IOException, InterruptedException {
        Path shop = Files.createDirectories(work.resolve("shop-" + sdk.folder));
        String build = switch (sdk) {
            case PYTHON -> {
                PythonEnvironment.withSdk(shop);
                yield "mkdir tests; cp \"$FORMER/tests/driver.py\" tests";
            }
            case GO -> """
                    cp -R "$FORMER/internal/driver" "$REPOSITORY"/sdk-go/go.* .
                    go mod edit -module shop -require quorate.dev/sdk-go@v1.0.0 -replace "quorate.dev/sdk-go=$REPOSITORY/sdk-go"
                    go build -ldflags=-s -o bin/driver ./driver
                    """;
            case TYPESCRIPT -> """
                    today='%s'
                    mkdir -p node_modules dist/test; ln -s "$today" node_modules/quorate
                    cd dist/test; echo '{"type": "module"}' >package.json
                    sed 's,../src/index.js,quorate,' "$FORMER/test/driver.ts" >driver.ts
                    "$today/node_modules/.bin/tsc" --strict --skipLibCheck --target es2023 --lib es2023 --module nodenext \\
                        --typeRoots "$today/node_modules/@types" --types node driver.ts
                    """.formatted(TypeScriptBuild.ofToday());
        };
        sdk.succeedOrSkip("FORMER='" + folder.resolve(sdk.folder) + "'\n" + build, work, shop);
        return () -> new DriverProcess(sdk.driver, shop);
    }
}
