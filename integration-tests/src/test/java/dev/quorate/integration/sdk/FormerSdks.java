package dev.quorate.integration.sdk;

import dev.quorate.integration.process.FormerRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    public static FormerSdks unpack(FormerRelease release, Path work) throws IOException, InterruptedException {
        String suite = "integration-tests/sdk-conformance";
        String errors = "docs/reference/errors.md";
        Path folder = ToolCache.folderOf(
                "former-sdks",
                List.of(release.commit()),
                empty -> release.unpack(
                        empty, "sdk-python", "sdk-go", "sdk-typescript", "sdk-java/src/main", suite, errors));
        return new FormerSdks(folder, folder.resolve(suite), folder.resolve(errors), Files.createDirectories(work));
    }

    /** Those of that release that leave the nodes running. */
    List<Situation> situations() throws IOException {
        return Situation.in(suite.resolve("situations.txt"), errors).stream()
                .filter(situation -> !situation.disturbsNodes())
                .toList();
    }

    /** The drivers of all four languages. */
    SdkDrivers allSdks() throws IOException, InterruptedException {
        FormerJavaSdk java = FormerJavaSdk.of(javaClasses());
        return new SdkDrivers().add(", former SDK", this::sdk).addJava(", former SDK", java::startDriver);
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
