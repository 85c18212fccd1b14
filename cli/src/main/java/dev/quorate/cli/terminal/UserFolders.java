package dev.quorate.cli.terminal;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where kvctl keeps files of the user, by the XDG Base Directory Specification. Each is null without its variable and {@code HOME}. */
public final class UserFolders {
    private UserFolders() {}

    public static @Nullable Path cache(Terminal terminal) {
        return folder(terminal, "XDG_CACHE_HOME", ".cache");
    }

    public static @Nullable Path state(Terminal terminal) {
        return folder(terminal, "XDG_STATE_HOME", ".local/state");
    }

    private static @Nullable Path folder(Terminal terminal, String variable, String inHome) {
        String named = terminal.environment().getOrDefault(variable, "");
        String home = terminal.environment().getOrDefault("HOME", "");
        if (named.startsWith("/")) {
            return Path.of(named, "quorate");
        }
        return home.isEmpty() ? null : Path.of(home, inHome, "quorate");
    }
}
