package dev.quorate.integration.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A page of the manual whose text a test derives from the code. */
public final class GeneratedPage {
    private GeneratedPage() {}

    /** Fails unless the page has this text. With {@code -Ddocs.write=true}, it writes the text first. */
    public static void assertCurrent(Path page, String current) throws IOException {
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(page, current);
        }
        assertThat(page)
                .as("run this test with -Ddocs.write=true")
                .usingCharset("UTF-8")
                .hasContent(current);
    }
}
