package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.sdk.Sdk;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The commands and the programs of docs/develop/recipes.md, and of the page on transactions. */
public final class RecipesPage {
    private RecipesPage() {}

    /** The arguments of each call of {@code kvctl}. */
    public static List<String[]> commands() throws IOException {
        return found("(?m)^    kvctl (.*)").stream()
                .map(command -> command.split(" ", -1))
                .toList();
    }

    /** All programs as one Python module, whose client gets these arguments. */
    public static String module(String clientArguments) throws IOException {
        String module =
                String.join("\n", found("(?s)```python\n(.*?)```")).replace("\"127.0.0.1:7400\"", clientArguments);
        assertThat(module).contains(clientArguments);
        return module;
    }

    private static List<String> found(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Sdk.REPOSITORY.resolve("docs/develop/recipes.md"))
                        + Files.readString(Sdk.REPOSITORY.resolve("docs/develop/transactions.md")))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
