package dev.quorate.integration.sdk;

import dev.quorate.integration.process.FormerRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The SDKs of a former release. Their drivers use the whole API of that release, so they stand for the programs that were written for it. Both are built with
 * the libraries and tools of today's SDK in the folder {@code work}.
 */
public record FormerSdks(Path folder, Path suite) {
    /** These expect a plain put to leave a sibling, which is a wrong result. */
    private static final Set<String> CORRECTED = Set.of(
            "A put replaces the client's own last write, and not what others wrote since",
            "A carried context that the node refuses is dropped");

    public static FormerSdks unpack(FormerRelease release, Path folder) throws IOException, InterruptedException {
        String suite = release == FormerRelease.WITHOUT_TYPES ? "sdk-conformance" : "integration-tests/sdk-conformance";
        release.unpack(folder, "sdk-python", "sdk-go", "sdk-typescript", "sdk-java/src/main", suite, "docs/errors.md");
        return new FormerSdks(folder, folder.resolve(suite));
    }

    /** Those of that release that leave the nodes running. */
    List<Situation> situations() throws IOException {
        return Situation.in(suite.resolve("situations.txt"), folder.resolve("docs/errors.md")).stream()
                .filter(situation -> !situation.disturbsNodes() && !CORRECTED.contains(situation.name()))
                .map(situation -> situation.with(lines -> lines.map(FormerSdks::forToday)))
                .toList();
    }

    /**
     * The cluster has more buckets. Of the refusals that used up all retries, only that of an overloaded node does so in each release. And today's SDKs move
     * calls away from a node whose connection takes long to open.
     */
    private static Situation.Line forToday(Situation.Line line) {
        return new Situation.Line(line.text()
                .replace(
                        "} -> {atOwners: true, writtenAt: 4, streams: 4}",
                        ", eventually: true} -> {atOwners: true, writtenAt: 4, allStreams: 4}")
                .replaceAll("buckets: \"carts,default[a-z,]*\"", "buckets: \"%BUCKETS\"")
                .replace(
                        "NOT_ENOUGH_REPLICAS_ALIVE, reads: true, times: 9999", "OVERLOADED, reads: true, times: 9999"));
    }

    /** Today's driver with the former SDK for Java. */
    public DriverProcess javaSdk() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("sdk-java/src/main/java"))) {
            List<Path> sources =
                    files.filter(file -> file.toString().endsWith(".java")).toList();
            return JavaDriver.inProcessWith(sources, Files.createDirectory(folder.resolve("classes")));
        }
    }

    /** The previous driver with the previous SDK. */
    DriverProcess sdk(Sdk sdk, Path work) throws IOException, InterruptedException {
        Path today = sdk.copyIn(work);
        Path former = folder.resolve(sdk.folder);
        String build = switch (sdk) {
            case PYTHON -> "ln -s " + today.resolve("venv");
            case GO -> "go build -o bin/driver ./internal/driver";
            case TYPESCRIPT -> "ln -s " + today.resolve("node_modules") + "; npx tsc";
        };
        Sdk.succeed(build, work, former);
        return new DriverProcess("env PYTHONPATH=src " + sdk.driver, former);
    }

    /** The previous driver with today's SDK, as the README has installed it for the user. */
    DriverProcess program(Sdk sdk, Path work) throws IOException, InterruptedException {
        Path shop = work.resolve("shop");
        String build = switch (sdk) {
            case PYTHON -> "mkdir tests; cp $FORMER/tests/driver.py tests";
            case GO -> "cp -r $FORMER/internal/driver .; go build -o bin/driver ./driver";
            case TYPESCRIPT -> """
                    mkdir -p dist/test; cd dist/test; echo '{"type": "module"}' >package.json
                    sed 's,../src/index.js,quorate,' $FORMER/test/driver.ts >driver.ts
                    modules=$QUORATE/sdk-typescript/node_modules
                    $modules/.bin/tsc --strict --skipLibCheck --target es2023 --module nodenext --typeRoots $modules/@types --types node driver.ts
                    """;
        };
        Sdk.succeed("FORMER=" + folder.resolve(sdk.folder) + "\n" + build, work, shop);
        return new DriverProcess(sdk.driver, shop);
    }
}
