package dev.quorate.cli.backup;

import com.github.luben.zstd.util.Native;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.UserFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads the native library of zstd, which must first be unpacked to a file. The folder for temporary files may be read-only, or allow no programs. */
final class ZstdLibrary {
    private ZstdLibrary() {}

    static synchronized void load(Terminal terminal) {
        try {
            Native.load();
        } catch (LinkageError inTemporaryFolder) {
            Path cache = UserFolders.cache(terminal);
            if (cache == null || !loadsFrom(cache)) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "cannot load the zstd library from " + System.getProperty("java.io.tmpdir")
                                + (cache == null ? "" : " or " + cache) + ": "
                                + String.valueOf(inTemporaryFolder.getMessage())
                                        .lines()
                                        .findFirst()
                                        .orElse(""),
                        "set XDG_CACHE_HOME to a folder that is writable and allows programs",
                        inTemporaryFolder);
            }
        }
    }

    private static boolean loadsFrom(Path folder) {
        try {
            Native.load(Files.createDirectories(folder).toFile());
            return true;
        } catch (IOException | LinkageError unusable) {
            return false;
        }
    }
}
