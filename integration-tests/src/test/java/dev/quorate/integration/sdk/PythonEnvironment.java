package dev.quorate.integration.sdk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Makes virtual environments that cost no installation. Each only names the sources of an SDK, and libraries in the {@link ToolCache}. So programs
 * such as gunicorn start with {@code python -m}. Without Python or its registry, the calling test is skipped.
 */
public final class PythonEnvironment {
    private static final Path PROJECT = Sdk.PYTHON.sources().resolve("pyproject.toml");
    private static final String SITE = "-c 'import sysconfig; print(sysconfig.get_path(\"purelib\"))'";

    private PythonEnvironment() {}

    /** Makes {@code venv} in this folder, with the SDK of the working tree, its dependencies and these further packages. Returns its interpreter. */
    public static Path withSdk(Path folder, String... requirements) throws IOException, InterruptedException {
        return create(folder, Sdk.PYTHON.sources(), List.of(libraries(PROJECT, requirements)));
    }

    /** As {@link #withSdk}, and also with the SDK's linters. */
    public static Path withLinters(Path folder, String... requirements) throws IOException, InterruptedException {
        Path python = create(folder, Sdk.PYTHON.sources(), List.of(libraries(PROJECT, requirements), tools()));
        Files.createSymbolicLink(python.resolveSibling("ruff"), tools().resolve("bin/ruff"));
        return python;
    }

    /** Makes {@code venv} in the folder of an SDK, with that SDK and its dependencies. */
    static void toRun(Path sdk) throws IOException, InterruptedException {
        create(sdk, sdk, List.of(libraries(sdk.resolve("pyproject.toml"))));
    }

    /** Makes {@code venv} in a copy of the SDK, as its {@code scripts/install-tools} would. */
    static void toTest(Path copy) throws IOException, InterruptedException {
        Path tools = tools();
        create(copy, copy, List.of(tools));
        for (String file : List.of("bin/ruff", "bin/mypy", "oldest", "installed.toml")) {
            Files.createSymbolicLink(copy.resolve("venv").resolve(file), tools.resolve(file));
        }
    }

    /** Spares mypy the analysis of the libraries in later runs. It checks each entry against the file's content. */
    public static Path mypyCacheOf(String project) throws IOException, InterruptedException {
        return ToolCache.folderOf("mypy", List.of(project, Files.readString(PROJECT)), empty -> {});
    }

    private static Path create(Path folder, Path sdk, List<Path> libraries) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder("python3 -m venv --without-pip venv\n");
        script.append("paths=$(venv/bin/python ").append(SITE).append(")/cached.pth\n");
        script.append("echo '").append(sdk.resolve("src")).append("' >\"$paths\"\n");
        libraries.forEach(venv -> script.append("'%s/bin/python' %s >>\"$paths\"\n".formatted(venv, SITE)));
        Sdk.succeed(script.toString(), folder, Files.createDirectories(folder));
        return folder.resolve("venv/bin/python");
    }

    private static Path libraries(Path project, String... requirements) throws IOException, InterruptedException {
        String ofTheSdk = Pattern.compile("(?m)^dependencies = \\[(.*)]$")
                .matcher(Files.readString(project))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String packages = ofTheSdk.replace("\", ", "\" ") + " " + String.join(" ", requirements);
        String script = "python3 -m venv venv; venv/bin/pip install --compile " + packages;
        return ToolCache.folderOf(
                        "python-libraries",
                        List.of(interpreter(), packages),
                        folder -> Sdk.PYTHON.succeedOrSkip(script, folder, folder))
                .resolve("venv");
    }

    private static Path tools() throws IOException, InterruptedException {
        String installer = Files.readString(PROJECT.resolveSibling("scripts/install-tools"));
        Path work = ToolCache.folderOf(
                "python-tools",
                List.of(interpreter(), Files.readString(PROJECT), installer),
                folder -> Sdk.PYTHON.succeedOrSkip(
                        "scripts/install-tools; venv/bin/pip uninstall --yes quorate",
                        folder,
                        Sdk.PYTHON.copyTo(folder)));
        return Sdk.PYTHON.copyIn(work).resolve("venv");
    }

    /** Its version and its place. */
    private static String interpreter() throws IOException, InterruptedException {
        Ended ended = Programs.run(
                List.of("sh", "-c", "python3 -c 'import sys; print(sys.version, sys.base_prefix)'"), Map.of());
        assumeTrue(ended.exitCode() == 0, "python3 is missing");
        return ended.out();
    }
}
