package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.time.Instant;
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
    void onMuslTheClientUsesTheTlsOfTheJdk() throws IOException {
        ClientTls tls = new ClientTls(Authority.create(Instant.now())::trustManager, null);

        assertThat(tls.context(CLibrary.MUSL)).isInstanceOf(JdkSslContext.class);
    }
}
