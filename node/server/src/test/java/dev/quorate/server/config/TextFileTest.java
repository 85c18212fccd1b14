package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are larger than the buffer through which they are read. */
class TextFileTest {
    private static final int LINES = 70_000;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void charactersOfSeveralBytesSurviveTheEndOfABuffer(String encoding) throws IOException {
        String line = "für \uD83D\uDE00€";
        String text = "\ufeff" + String.join("\r\n", Collections.nCopies(LINES, line));

        assertThat(linesOf(text, Charset.forName(encoding))).hasSize(LINES).containsOnly(line);
    }

    @Test
    void aLateMistakeIsNamedWithItsLineAndColumn() {
        assertThatThrownBy(() -> linesOf("cart\n".repeat(LINES) + "für\n", StandardCharsets.ISO_8859_1))
                .hasMessageContaining("text:70001: not UTF-8 (character 2 of the line)");
    }

    @Test
    void aLineHasALargestLength() {
        assertThatThrownBy(() -> linesOf("x".repeat(11), StandardCharsets.UTF_8))
                .isInstanceOf(FileLimitException.class)
                .hasMessageEndingWith("text has a line of more than 10 characters. Next: split it");
    }

    private List<String> linesOf(String text, Charset charset) throws IOException {
        List<String> lines = new ArrayList<>();
        TextFile.forEachLine(Files.writeString(folder.resolve("text"), text, charset), 10, "split it", lines::add);
        return lines;
    }
}
