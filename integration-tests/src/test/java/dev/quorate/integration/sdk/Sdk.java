package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An SDK in another language. Its commands run in a folder that has a copy of it below {@code quorate}, and the user's empty folder {@code shop}. */
public enum Sdk {
    PYTHON("sdk-python", "python3", "python", "cart.py", "venv/bin/python tests/driver.py"),
    GO("sdk-go", "go", "go", "cart.go", "bin/driver"),
    TYPESCRIPT("sdk-typescript", "npm", "ts", "cart.mts", "node dist/test/driver.js");

    public static final Path REPOSITORY = Path.of(System.getProperty("repository"));

    /** The exit code of a script whose package registry cannot be reached. */
    private static final int OUT_OF_REACH = 75;

    /** A script may download and compile all libraries and linters of its language. */
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    /** Copies an SDK without what a build has left in it. */
    private static final String COPY = """
            mkdir -p "$QUORATE"
            tar -C "$REPOSITORY" --exclude=node_modules --exclude=dist --exclude=venv --exclude=bin --exclude=build \
                -c %s proto/src/main docs/reference/errors.md docs/hash-vectors.csv .gitignore LICENSE \
                integration-tests/sdk-conformance/order-vectors.csv integration-tests/sdk-conformance/draw-vectors.csv \
                integration-tests/sdk-conformance/limit-vectors.csv integration-tests/sdk-conformance/map-vectors.csv \
                integration-tests/sdk-conformance/json-vectors.txt \
                integration-tests/sdk-conformance/partition-vectors.csv | tar -C "$QUORATE" -x
            """;

    /** Maven's protoc is not executable in its repository. */
    private static final String COPY_PROTOC = "cp '%s'/*.exe \"$PROTOC\"; chmod +x \"$PROTOC\"\n";

    final String folder;
    final String driver;
    private final String tool;
    private final String fence;
    private final String program;

    Sdk(String folder, String tool, String fence, String program, String driver) {
        this.folder = folder;
        this.tool = tool;
        this.fence = fence;
        this.program = program;
        this.driver = driver;
    }

    /** The program of its page, and the commands below it. */
    public record Recipe(String program, String commands) {
        /** All commands but the last. */
        String installation() {
            return commands.substring(0, commands.stripTrailing().lastIndexOf('\n') + 1);
        }

        /** The last command, which runs the program. */
        String launch() {
            return commands.substring(installation().length());
        }
    }

    public Recipe recipe() throws IOException {
        Matcher recipe = Pattern.compile("```" + fence + "\n(.*?)```\n\n((?:    [^\n]*\n)+)", Pattern.DOTALL)
                .matcher(Files.readString(REPOSITORY.resolve(folder).resolve("README.md")));
        assertThat(recipe.find())
                .as("a program and its commands in %s/README.md", folder)
                .isTrue();
        return new Recipe(recipe.group(1), recipe.group(2));
    }

    /** The commands of its page for the repository at {@code $URL}. */
    String fromGit() throws IOException {
        Matcher commands = Pattern.compile("git URL.*?\n\n((?:    [^\n]*\n)+)", Pattern.DOTALL)
                .matcher(Files.readString(REPOSITORY.resolve(folder).resolve("README.md")));
        assertThat(commands.find()).isTrue();
        return commands.group(1);
    }

    /** Whether {@code -Dsdk.only} leaves this language in. */
    static boolean isChosen(String language) {
        return System.getProperty("sdk.only", language).equalsIgnoreCase(language);
    }

    Path sources() {
        return REPOSITORY.resolve(folder).toAbsolutePath();
    }

    Path copyIn(Path work) {
        return work.resolve("quorate").resolve(folder);
    }

    /** Returns the copy. */
    Path copyTo(Path work) throws IOException, InterruptedException {
        succeed(COPY.formatted(folder), work, Files.createDirectories(work));
        return copyIn(work);
    }

    /** Runs these commands as a user does. Null if the language or its registry is missing here; else what they have printed. */
    public @Nullable String install(Path work, String seed, String commands) throws IOException, InterruptedException {
        Path shop = Files.createDirectories(work.resolve("shop"));
        Files.writeString(
                shop.resolve(program),
                recipe().program().replace("127.0.0.1:7400", seed).replace("alice", folder));
        copyTo(work);
        return printedBy(COPY_PROTOC.formatted(System.getProperty("protoc")) + commands, work, shop);
    }

    /** Runs a script that installs packages of this language. Skips the calling test if the language or its registry is missing here. */
    void succeedOrSkip(String script, Path work, Path directory) throws IOException, InterruptedException {
        assumeTrue(printedBy(script, work, directory) != null, tool + " or its registry is missing");
    }

    private @Nullable String printedBy(String script, Path work, Path directory)
            throws IOException, InterruptedException {
        Ended ended =
                run("command -v " + tool + " >/dev/null || exit " + OUT_OF_REACH + "\n" + script, work, directory);
        if (ended.exitCode() == OUT_OF_REACH || ended.exitCode() != 0 && isOffline(ended)) {
            System.out.println(folder + " is skipped: " + tool + " or its registry is missing\n" + ended);
            return null;
        }
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    private static boolean isOffline(Ended ended) {
        return Pattern.compile("ENOTFOUND|EAI_AGAIN|no such host|NewConnectionError|ensurepip is not")
                .matcher(ended.said())
                .find();
    }

    public static Ended succeed(String script, Path work, Path folder) throws IOException, InterruptedException {
        Ended ended = run(script, work, folder);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    static Ended run(String script, Path work, Path folder) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of(
                "QUORATE", work.resolve("quorate").toString(),
                "REPOSITORY", REPOSITORY.toString(),
                "PROTO", REPOSITORY.resolve("proto/src/main/proto").toString(),
                "PROTOC", work.resolve("protoc").toString(),
                "npm_config_audit", "false",
                "PIP_DISABLE_PIP_VERSION_CHECK", "1");
        return Programs.run(List.of("sh", "-ec", script), environment, folder, PATIENCE);
    }
}
