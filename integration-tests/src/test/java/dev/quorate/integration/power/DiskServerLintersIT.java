package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This needs neither root nor FUSE, and runs with the other linters. */
final class DiskServerLintersIT {
    @Test
    void theDiskServerPassesRuffAndMypy(@TempDir Path folder) throws Exception {
        Path programs = PythonEnvironment.withLinters(folder).getParent();
        String checks =
                "PATH=$0:$PATH; ruff check --no-cache; ruff format --no-cache --check; python -m mypy --cache-dir \"$1\"";
        List<String> command = List.of(
                "sh",
                "-ec",
                checks,
                programs.toString(),
                PythonEnvironment.mypyCacheOf("power").toString());

        Ended ended = Programs.run(command, Map.of(), DiskServer.SOURCES, Patience.LIMIT);

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out()).contains("no issues found in 3 source files");
    }
}
