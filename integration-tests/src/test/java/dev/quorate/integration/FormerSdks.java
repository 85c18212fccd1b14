package dev.quorate.integration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The SDKs for Python, Go and TypeScript of the previous release. Their drivers use the whole API of that release, so they stand for the programs that were
 * written for it. Both are built with the libraries and tools of today's SDK in the folder {@code work}.
 */
record FormerSdks(Path folder) {
    /** These expect a plain put to leave a sibling, which is a wrong result. */
    private static final Set<String> CORRECTED = Set.of(
            "A put replaces the client's own last write, and not what others wrote since",
            "A carried context that the node refuses is dropped");

    static FormerSdks unpack(Path folder) throws IOException, InterruptedException {
        FormerRelease.PREVIOUS.unpack(
                folder, "sdk-python", "sdk-go", "sdk-typescript", "sdk-conformance", "docs/errors.md");
        return new FormerSdks(folder);
    }

    /** Those of that release that leave the nodes running. */
    List<Situation> situations() throws IOException {
        return Situation.in(folder.resolve("sdk-conformance/situations.txt"), folder.resolve("docs/errors.md")).stream()
                .filter(situation -> !situation.disturbsNodes() && !CORRECTED.contains(situation.name()))
                .map(FormerSdks::withTodaysBuckets)
                .toList();
    }

    private static Situation withTodaysBuckets(Situation situation) {
        return new Situation(
                situation.name(),
                situation.lines().stream()
                        .map(line -> new Situation.Line(
                                line.text().replace("carts,default", "carts,default,merged,names,profiles,views")))
                        .toList());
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
