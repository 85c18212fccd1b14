package dev.quorate.server.storage.lmdb;

import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.system.DamageAdvice;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.function.Consumer;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbNativeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns LMDB's two reactions to a damaged page into one error with the next step. A search returns an error code, but a cursor that steps onto the
 * page fails an assertion, which aborts the process.
 */
public final class LmdbDamage {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbDamage.class);

    /** The function of lmdb.h that lmdbjava does not bind. Public, because JNR implements it in another class loader. */
    public interface Assertions {
        int mdb_env_set_assert(long env, AssertionHandler handler);
    }

    /** LMDB aborts the process when this returns. */
    public interface AssertionHandler {
        @Delegate
        void failed(Pointer env, String message);
    }

    private LmdbDamage() {}

    public static CorruptStorageException of(Path file, Throwable finding) {
        return new CorruptStorageException(
                file + " is damaged, and the node cannot repair it (LMDB: " + finding.getMessage() + "). Next: "
                        + DamageAdvice.START_EMPTY,
                finding);
    }

    /** The cause by which LMDB has reported a damaged page; null if there is none. */
    public static @Nullable Throwable findingIn(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (isDamage(cause)) {
                return cause;
            }
        }
        return null;
    }

    /** For a start. Other causes, such as too little address space, are no reason to give up the data. */
    public static CorruptStorageException cannotOpen(Path file, Throwable failure) {
        return isDamage(failure)
                ? of(file, failure)
                : new CorruptStorageException(
                        "LMDB cannot use " + file + ": " + failure.getMessage()
                                + ". Next: check the disk, storage.map and the limits of the process, and start the node again. If the disk is broken, "
                                + DamageAdvice.START_EMPTY,
                        failure);
    }

    private static boolean isDamage(Throwable failure) {
        return failure instanceof LmdbNativeException.PageCorruptedException
                || failure instanceof LmdbNativeException.PageNotFoundException
                || failure instanceof DamagedOrderException
                || failure instanceof Env.FileInvalidException;
    }

    /** Returns the handler, which the caller must keep while the environment is open; null if the library's file is unknown. */
    static @Nullable AssertionHandler onAssertion(Env<?> env, Consumer<Throwable> stop) {
        String library = System.getProperty("lmdbjava.native.lib");
        if (library == null) {
            return null;
        }
        AssertionHandler handler = (failed, message) -> stop.accept(new IllegalStateException(message));
        try {
            Method pointer = Env.class.getDeclaredMethod("pointer");
            pointer.setAccessible(true);
            LibraryLoader.create(Assertions.class)
                    .load(library)
                    .mdb_env_set_assert((long) pointer.invoke(env), handler);
            return handler;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unavailable) {
            // Callbacks need executable memory, which a hardened system may refuse.
            LOG.info("a failed assertion of LMDB will end this node without advice: {}", unavailable.toString());
            return null;
        }
    }
}
