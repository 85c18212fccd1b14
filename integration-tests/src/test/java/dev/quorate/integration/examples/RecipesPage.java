package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.sdk.Sdk;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The commands and the programs of pages in docs/develop that share one client. */
public final class RecipesPage {
    public static final RecipesPage RECIPES = new RecipesPage("recipes.md", "transactions.md");
    static final RecipesPage INDEXES = new RecipesPage("indexes.md");

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    private final List<String> pages;

    private RecipesPage(String... pages) {
        this.pages = List.of(pages);
    }

    /** The arguments of each call of {@code kvctl}, which may stand in single quotes. */
    public List<String[]> commands() throws IOException {
        return found("(?m)^    kvctl (.*)").stream()
                .map(command -> WORD.matcher(command)
                        .results()
                        .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                        .toArray(String[]::new))
                .toList();
    }

    /** All programs as one Python module, whose client gets these arguments. */
    public String module(String clientArguments) throws IOException {
        String module =
                String.join("\n", found("(?s)```python\n(.*?)```")).replace("\"127.0.0.1:7400\"", clientArguments);
        assertThat(module).contains(clientArguments);
        return module;
    }

    private List<String> found(String pattern) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String page : pages) {
            text.append(Files.readString(Sdk.REPOSITORY.resolve("docs/develop").resolve(page)));
        }
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
