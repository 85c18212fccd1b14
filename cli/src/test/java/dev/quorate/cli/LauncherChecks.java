package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the launchers, or single functions of theirs, in a temporary folder. */
abstract class LauncherChecks {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    static final String PREPARING = "kvctl: preparing a faster start (once for this JDK)...\n";

    Path folder;

    /** The launchers resolve symbolic links, and on macOS the temporary folder lies behind one. */
    @BeforeEach
    void resolveFolder(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
    }

    record Result(int exitCode, String output) {}

    static Result sh(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("KV(CTL|NODE)_.*|.*JAVA_(TOOL_)?OPTIONS"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** Runs a part of the launcher's functions. */
    static Result launcher(Path home, Map<String, String> environment, String commands) throws Exception {
        return sh(
                environment,
                "sh",
                "-euc",
                "program=kvctl; home=$1; . \"$2\"; " + commands,
                "sh",
                home.toString(),
                ROOT.resolve("cli/src/main/launcher/launcher.sh").toString());
    }

    void jar(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.createFile(file);
    }

    /** An installed package, and in place of Java a script that prints its arguments and writes the class archives it is asked for. */
    Path installed() throws Exception {
        Path installed = folder.resolve("usr/lib and more");
        Path lib = Files.createDirectories(installed.resolve("lib"));
        Path command = Files.createDirectories(installed.resolve("bin")).resolve("kvctl");
        Files.copy(ROOT.resolve("kvctl"), command, StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(ROOT.resolve("cli/src/main/launcher/launcher.sh"), lib.resolve("launcher.sh"));
        Files.copy(ROOT.resolve("distribution/src/main/launcher/installed.sh"), lib.resolve("installed.sh"));
        for (String program : new String[] {"kvctl", "kvnode"}) {
            Files.writeString(lib.resolve(program + ".classpath"), "./gson.jar:./quorate-sdk-1.jar");
        }
        for (String name : new String[] {"quorate-cli-1", "quorate-server-1", "quorate-sdk-1", "gson"}) {
            jar(lib.resolve(name + ".jar"));
        }
        Path java = folder.resolve("jdk/bin/java");
        jar(java);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(java, """
                #!/bin/sh
                [ -z "${BROKEN-}" ] || case " $* " in *" -Xshare:dump "*) exit 1 ;; esac
                for a; do case $a in -XX:SharedArchiveFile=*) [ -e "${a#*=}" ] || echo classes >"${a#*=}" ;; esac; done
                case " $* " in *" -XX:AOTMode=create "*)
                    while [ -e "$HOME/hold" ]; do sleep 0.1; done
                    for a; do case $a in -XX:AOTCache=*) echo "$*" >"${a#*=}" ;; esac; done ;;
                esac
                printf '%s\\n' "$@"
                """);
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"17.0.15\"\n");
        return command;
    }

    Result run(Path command, String... variables) throws Exception {
        Map<String, String> environment = new HashMap<>(
                Map.of("JAVA_HOME", folder.resolve("jdk").toString(), "HOME", folder.toString(), "XDG_CACHE_HOME", ""));
        for (String variable : variables) {
            String[] nameAndValue = variable.split("=", 2);
            environment.put(nameAndValue[0], nameAndValue[1]);
        }
        return sh(environment, command.toString(), "get", "hello");
    }
}
