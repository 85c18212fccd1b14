package dev.quorate.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EditTest {
    private static final String SOURCE = "if (synced\n && own) { answer(); }";

    private static String edited(String edits) {
        return Edit.applyAll(
                        "A.java",
                        SOURCE,
                        EditFile.parse(Path.of("A.java"), edits).edits())
                .replace(Planted.class.getName() + ".", "");
    }

    @Test
    void anExpressionBecomesAChoiceOnTheSameLines() {
        assertThat(edited("mistake M\nmistake N\nfind synced && own\nreplace own"))
                .isEqualTo("if ((is(\"M\") || is(\"N\") ? (own) : (synced\n && own))) { answer(); }");
    }

    @Test
    void aStatementWithoutAReplacementIsLeftOut() {
        assertThat(edited("mistake M\nfind answer();")).contains("{ if (is(\"M\")) {  } else { answer(); }  }");
    }

    @Test
    void anEmptyPartInsertsStatements() {
        assertThat(edited("mistake M\nfind ``answer()\nreplace return;"))
                .contains("{ if (is(\"M\")) { return; } else {  } answer(); }");
    }

    @Test
    void editsMayLieWithinEachOther() {
        assertThat(edited("mistake M\nfind synced && own\nreplace false\n\nmistake N\nfind (`synced`\nreplace true"))
                .startsWith("if ((is(\"M\") ? (false) : ((is(\"N\") ? (true) : (synced))\n && own)))");
    }

    @Test
    void aTextMustOccurExactlyOnce() {
        assertThatThrownBy(() -> edited("mistake M\nfind durable")).hasMessageContaining("A.java does not contain");
        assertThatThrownBy(() -> edited("mistake M\nfind (")).hasMessageContaining("more than once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"find own", "mistake M", "mistake M\nfind own\nreplce true"})
    void aMalformedEditIsRefused(String edit) {
        assertThatThrownBy(() -> edited(edit)).hasMessageContaining("malformed");
    }
}
