package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CLibraryTest {
    @ParameterizedTest
    @CsvSource({
        "/lib/ld-musl-x86_64.so.1, MUSL",
        "/lib/ld-musl-aarch64.so.1, MUSL",
        "/usr/lib/x86_64-linux-musl/libc.so, MUSL",
        "/usr/lib/x86_64-linux-gnu/libc.so.6, OTHER",
        "/home/musl/shop.jar, OTHER"
    })
    void theMappedFilesShowTheLibrary(String file, CLibrary library) {
        assertThat(CLibrary.of("7f1c2a400000-7f1c2a414000 r--p 00000000 fe:01 4211    " + file + "\n"))
                .isEqualTo(library);
    }

    @Test
    void onlyMuslTurnsBoringSslOff() {
        Properties properties = new Properties();

        NativeLibraries.chooseTls(CLibrary.OTHER, properties);
        assertThat(properties).isEmpty();

        NativeLibraries.chooseTls(CLibrary.MUSL, properties);
        assertThat(properties).containsEntry("io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl", "true");
    }

    @ParameterizedTest
    @CsvSource({
        "amd64, MUSL, x86_64-linux-musl.so",
        "amd64, OTHER, x86_64-linux-gnu.so",
        "aarch64, MUSL, aarch64-linux-musl.so",
        "aarch64, OTHER, aarch64-linux-gnu.so"
    })
    void eachSystemGetsItsBuildOfLmdb(String architecture, CLibrary library, String build) {
        Map<String, String> resources = NativeLibraries.resources(architecture, library);

        assertThat(resources.get("lmdb.so")).endsWith(build);
        assertThat(resources.values())
                .allMatch(resource -> NativeLibraries.class.getClassLoader().getResource(resource) != null);
    }
}
