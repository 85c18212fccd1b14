package dev.quorate.proto;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/api.md} follows the .proto files. */
final class ApiPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/api.md");
    private static final String MARK = "<!-- The rest is generated from the comments in the .proto files. -->\n";

    @Test
    void thePageHasAllCallsAndFields() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARK);
        String current = page.substring(0, page.indexOf(MARK)) + MARK + ApiPage.of(DescriptorSets.current());
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, current);
        }
        assertThat(PAGE)
                .as("run this test with -Ddocs.write=true")
                .usingCharset("UTF-8")
                .hasContent(current);
    }

    @Test
    void onlySentencesAboutLevelsAreLeftOut() {
        assertThat(ApiPage.prose(" Sets Report.alone. Needs\n level 3. It is no lock.\n\n Level is a word.\n"))
                .isEqualTo("Sets Report.alone. It is no lock.\n\nLevel is a word.");
    }
}
