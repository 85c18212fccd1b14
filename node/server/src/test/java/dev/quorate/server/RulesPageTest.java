package dev.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The index in rules.md lists every safety rule as its page states it. {@code -Ddocs.write=true} writes the index anew. */
class RulesPageTest {
    private static final Path INTERNALS = Path.of("../../docs/internals");
    private static final String HEADER = "|Rule|Title|\n|---|---|\n";

    @Test
    void listsEveryRuleWithItsTitleAndLink() throws IOException {
        Path page = INTERNALS.resolve("rules.md");
        String text = Files.readString(page);
        assertThat(text).contains(HEADER);
        String expected = text.substring(0, text.indexOf(HEADER))
                + HEADER
                + DocumentedRule.allIn(INTERNALS).stream()
                        .map(rule -> "|[%s](%s)|%s|\n".formatted(rule.number(), rule.link(), rule.title()))
                        .collect(Collectors.joining());
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(page, expected);
        }
        assertThat(Files.readString(page).lines())
                .as("%s, which -Ddocs.write=true writes anew", page)
                .containsExactlyElementsOf(expected.lines().toList());
    }

    @Test
    void aRuleIsAHeadingAnItemOrAParagraph() {
        List<DocumentedRule> rules = DocumentedRule.in("page.md", """
                ## Rules, all of them

                - B2. A [node](other.md) asks
                  twice. Otherwise it errs.

                **B10. Copies keep their age**, always. Otherwise they err.

                ### A1. There is one `Vote`
                """);

        assertThat(rules)
                .containsExactly(
                        new DocumentedRule("B2", "A node asks twice", "page.md#rules-all-of-them"),
                        new DocumentedRule("B10", "Copies keep their age", "page.md#rules-all-of-them"),
                        new DocumentedRule("A1", "There is one `Vote`", "page.md#a1-there-is-one-vote"));
    }
}
