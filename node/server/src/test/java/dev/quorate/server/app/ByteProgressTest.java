package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ByteProgressTest {
    @Test
    void estimatesTheTimeLeftFromTheRateSoFar() {
        ByteProgress progress = new ByteProgress("verified", 400L << 20, new PrintWriter(Writer.nullWriter()));
        progress.accept(60L << 20);
        progress.accept(40L << 20);

        assertThat(progress.line(Duration.ofSeconds(5).toNanos()))
                .isEqualTo("verified 100 of 400 MiB; about 15 s are left");
    }
}
