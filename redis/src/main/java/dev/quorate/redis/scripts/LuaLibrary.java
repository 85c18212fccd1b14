package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51;

/**
 * Loads Lua's native library, which is in a jar and must be a file to be loaded. The binding would unpack it under a fixed name into the temporary folder, and
 * trust a file that another user has put there. So it gets a private folder, which is deleted once the library is loaded.
 */
final class LuaLibrary {
    private static final String TEMPORARY_FOLDER = "java.io.tmpdir";

    private static final LuaLibrary OF_PROCESS = new LuaLibrary(LuaLibrary::loadBelow);

    interface Loader {
        void loadBelow(String temporaryFolder) throws IOException;
    }

    private final Loader loader;
    private boolean loaded;
    private @Nullable Refusal unloadable;

    LuaLibrary(Loader loader) {
        this.loader = loader;
    }

    /** @throws Refusal if the library cannot be loaded */
    static Lua newState() {
        OF_PROCESS.load();
        return new Lua51();
    }

    /** Once the binding has failed, it is not asked again: it tries other folders too, and each attempt can leave a copy of the library there. */
    synchronized void load() {
        if (unloadable != null) {
            throw unloadable;
        }
        if (loaded) {
            return;
        }
        String shared = System.getProperty(TEMPORARY_FOLDER);
        try {
            loader.loadBelow(shared);
            loaded = true;
        } catch (IOException noFolder) {
            throw refusal(shared, noFolder);
        } catch (LinkageError refused) {
            unloadable = refusal(shared, refused);
            throw unloadable;
        }
    }

    private static Refusal refusal(String folder, Throwable cause) {
        return new Refusal(
                Refusal.Kind.FAILED,
                "loading Lua from " + folder,
                "the gateway cannot load Lua from " + folder + " (" + cause
                        + "); nothing was written. Start it with KVCTL_OPTS=-Djava.io.tmpdir=FOLDER, a writable folder that allows programs");
    }

    private static void loadBelow(String shared) throws IOException {
        Path own = Files.createTempDirectory(Path.of(shared), "quorate-lua-");
        System.setProperty(TEMPORARY_FOLDER, own.toString());
        try (Lua first = new Lua51()) {
            // The JVM gives the C library the user's locale, in which Lua might write 0.5 as 0,5.
            first.openLibrary("os");
            first.run("os.setlocale('C', 'numeric')");
        } finally {
            System.setProperty(TEMPORARY_FOLDER, shared);
            try (Stream<Path> files = Files.walk(own)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }
}
