package dev.quorate.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlDocumentTest {
    @Test
    void theLargestDepthIsAcceptedAnyNumberOfTimes() throws FileLimitException {
        String nested = "[".repeat(YamlDocument.MAX_DEPTH - 1) + "]".repeat(YamlDocument.MAX_DEPTH - 1);

        assertThat(YamlDocument.parse("a.yaml", ("- " + nested + "\n").repeat(3)))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "{a: ", "- ", "? "})
    void deeperNestingIsRefusedWithItsLine(String level) {
        assertThatThrownBy(() -> YamlDocument.parse("a.yaml", "# deep\n" + level.repeat(20_000)))
                .isInstanceOf(FileLimitException.class)
                .hasMessageStartingWith("a.yaml:2: lists and mappings are nested more than 64 levels deep. Next: ");
    }

    @Test
    void aTextOfTheLargestSizeIsAccepted() throws FileLimitException {
        String end = "\nb: c\n";
        String text = "a: " + "x".repeat(YamlDocument.SIZE.maxBytes() - "a: ".length() - end.length()) + end;

        assertThat(YamlDocument.parse("a.yaml", text)).isPresent();
    }

    @Test
    @Tag("full")
    void aFileOfDataIsRefusedBeforeItFillsTheHeap() {
        assertThatThrownBy(() -> YamlDocument.parse("a.yaml", "- 1\n".repeat(YamlDocument.MAX_VALUES)))
                .isInstanceOf(FileLimitException.class)
                .hasMessageContaining("more than 200000 names and values");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# only a comment \uD83D\uDE00"})
    void aTextWithoutADocumentIsEmpty(String text) throws FileLimitException {
        assertThat(YamlDocument.parse("a.yaml", text)).isEmpty();
    }
}
