package dev.quorate.cli.backup;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurableFiles;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The time of the last successful backup in the text format of Prometheus. Nodes cannot report it: they see only scans, and do not know whether the files
 * were written.
 */
record MetricsFile(Path file) {
    /** Checks the place now, not after hours. */
    MetricsFile {
        CommandFailure.require(
                Files.isWritable(file.resolveSibling(".")) && !Files.isDirectory(file),
                "--metrics-file: " + file + " is not a file in a writable folder; nothing was written");
    }

    void succeeded(Backup backup) {
        String name = "quorate_backup_last_success_seconds";
        String text = "# HELP " + name + " Unix time at which the last successful backup began\n# TYPE " + name
                + " gauge\n" + name + "{cluster_id=\"" + backup.manifest().getClusterId() + "\"} "
                + backup.start().getEpochSecond() + "\n";
        try {
            // Not a durable file, which the exporter's user could not read.
            Files.move(Files.writeString(DurableFiles.temporary(file), text), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the backup is complete, but " + file + " cannot be written: " + DurableFiles.cause(e),
                    null,
                    e);
        }
    }
}
