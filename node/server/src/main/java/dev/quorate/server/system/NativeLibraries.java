package dev.quorate.server.system;

import com.github.luben.zstd.util.ZstdVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The native libraries of LMDB, its binding and zstd are in jars, and must be files to be loaded. By default, they are unpacked into {@code /tmp} at
 * each start. That fails if {@code /tmp} allows no programs, and leaves the files there when the process is killed. This class unpacks them once: beside the
 * program or, if that folder is read-only, beside the data.
 *
 * <p>It works on Linux only. Elsewhere, or if no folder is usable, the default applies. Properties that an operator has set stay as they are.
 */
public final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

    private static final String FOLDER = "native";
    private static final String LMDB = "lmdb.so";
    private static final String ZSTD = "libzstd-jni.so";
    private static final String JFFI = "libjffi-1.2.so";

    private static boolean ready;

    private NativeLibraries() {}

    /** Call before the first use of TLS. On musl, it keeps Netty from loading BoringSSL, which needs symbols of glibc; Netty then uses the JDK's TLS. */
    public static void chooseTls() {
        chooseTls(CLibrary.ofThisProcess(), System.getProperties());
    }

    static void chooseTls(CLibrary library, Properties properties) {
        if (library == CLibrary.MUSL) {
            properties.putIfAbsent("io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl", "true");
        }
    }

    /** Call before the first use of a library. False if the program's folder is not usable; then call {@link #prepare(Path)}. */
    public static synchronized boolean prepare() {
        if (!ready) {
            Path program = program();
            ready = program == null || unpack(program.resolveSibling(FOLDER));
        }
        return ready;
    }

    /** @param data directory of the node's data, which exists */
    public static synchronized void prepare(Path data) {
        if (!prepare() && !unpack(data.resolve(FOLDER))) {
            LOG.warn(
                    "native libraries can be loaded neither from the program's folder nor from {}; the node tries {}",
                    data,
                    System.getProperty("java.io.tmpdir"));
        }
        ready = true;
        suggestToNetty(data);
    }

    /** The jar, or the folder of classes; null if that is not a file. */
    private static @Nullable Path program() {
        try {
            return System.getProperty("os.name").equals("Linux")
                    ? Path.of(NativeLibraries.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    : null;
        } catch (URISyntaxException | RuntimeException unusual) {
            return null;
        }
    }

    /** By the name of its file. The libraries of zstd and jffi, like Netty's for epoll, need no symbol that musl lacks. */
    static Map<String, String> resources(String architecture, CLibrary library) {
        boolean arm = architecture.equals("aarch64");
        String cpu = arm ? "aarch64" : "x86_64";
        return new TreeMap<>(Map.of(
                LMDB, "org/lmdbjava/native/" + cpu + (library == CLibrary.MUSL ? "-linux-musl.so" : "-linux-gnu.so"),
                JFFI, "jni/" + cpu + "-Linux/" + JFFI,
                ZSTD, "linux/" + (arm ? "aarch64" : "amd64") + "/libzstd-jni-" + ZstdVersion.VERSION + ".so"));
    }

    private static boolean unpack(Path folder) {
        Map<String, String> resources = resources(System.getProperty("os.arch"), CLibrary.ofThisProcess());
        try {
            Files.createDirectories(folder);
            for (Map.Entry<String, String> each : resources.entrySet()) {
                unpack(each.getValue(), folder.resolve(each.getKey()));
            }
            // Fails if the file system allows no programs.
            System.load(folder.resolve(LMDB).toString());
        } catch (IOException | UnsatisfiedLinkError unusable) {
            LOG.debug("no native libraries in {}: {}", folder, unusable.toString());
            return false;
        }
        if (System.getProperty("lmdbjava.embedded.lib") == null) {
            suggest("lmdbjava.native.lib", folder.resolve(LMDB));
        }
        suggest("jffi.boot.library.path", folder);
        suggest("ZstdNativePath", folder.resolve(ZSTD));
        suggestToNetty(folder);
        return true;
    }

    /** Netty writes its own there at each start, and deletes it as soon as it is loaded. The program may belong to another user. */
    private static void suggestToNetty(Path folder) {
        if (Files.isWritable(folder)) {
            suggest("io.grpc.netty.shaded.io.netty.native.workdir", folder);
        }
    }

    private static void suggest(String property, Path value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value.toString());
        }
    }

    /** Several nodes may do this at the same time, and others may already use the file. */
    private static void unpack(String resource, Path file) throws IOException {
        byte[] library;
        try (InputStream packed = NativeLibraries.class.getClassLoader().getResourceAsStream(resource)) {
            if (packed == null) {
                throw new IOException("no " + resource + " for this processor");
            }
            library = packed.readAllBytes();
        }
        if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), library)) {
            return;
        }
        // Readable by all: root may be the first to run an installed program.
        Path fresh = Files.createTempFile(
                file.getParent(),
                "unpacking-",
                ".so",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
        try {
            Files.write(fresh, library);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }
}
