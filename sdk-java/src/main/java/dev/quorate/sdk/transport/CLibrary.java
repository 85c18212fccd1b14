package dev.quorate.sdk.transport;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The C library of this process. gRPC's BoringSSL is built for glibc, and musl may load it and then crash the JVM at the first missing symbol. */
enum CLibrary {
    /** As in Alpine Linux. */
    MUSL,
    OTHER;

    static CLibrary ofThisProcess() {
        try {
            return of(Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
        } catch (IOException | SecurityException notLinux) {
            return OTHER;
        }
    }

    /** @param maps the mapped files. Those on the disk prove nothing, since a system with glibc may have musl too */
    static CLibrary of(String maps) {
        return maps.contains("/ld-musl-") || maps.contains("musl/libc.so") ? MUSL : OTHER;
    }
}
