package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.docs.GeneratedPage;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.redis.commands.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code docs/start/redis-libraries.md} has the commands that the gateway serves, and promises only the libraries and versions that the tests run. */
final class RedisPageTest {
    private static final Path PAGE = ThisRelease.CHECKOUT.resolve("docs/start/redis-libraries.md");
    private static final String MARK = "<!-- RedisPageTest generates this table. -->\n";

    private static final Map<String, List<String>> PINS = Map.of(
            "python", List.of("requirements.txt", "../../../examples/django/requirements.txt"),
            "node", List.of("package.json"),
            "java", List.of("pom.xml"),
            "go", List.of("go.mod"),
            "php", List.of("packages.txt"),
            "ruby", List.of("packages.txt"));

    @Test
    void thePageHasAllCommands() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARK);
        int begin = page.indexOf(MARK) + MARK.length();
        String current = page.substring(0, begin) + commands() + page.substring(page.indexOf("\n\n", begin));
        GeneratedPage.assertCurrent(PAGE, current);
    }

    private static String commands() {
        StringBuilder table = new StringBuilder("|Group|Commands|\n|---|---|");
        for (Command.Group group : Command.Group.values()) {
            table.append(Stream.of(Command.values())
                    .filter(command -> command.group() == group)
                    .map(command -> "`" + command.title() + "`")
                    .collect(Collectors.joining(", ", "\n|" + title(group) + "|", "|")));
        }
        return table.toString();
    }

    private static String title(Command.Group group) {
        return switch (group) {
            case STRINGS -> "Strings";
            case KEYS -> "Keys";
            case ALL_KEYS -> "All keys, with `--independent-keys`";
            case HASHES -> "Hashes";
            case SORTED_SETS -> "Sorted sets";
            case LISTS -> "Lists";
            case TRANSACTIONS -> "Transactions";
            case SCRIPTS -> "Scripts";
            case CONNECTION -> "Connection and server";
        };
    }

    @Test
    void thePageHasTheTestedLibrariesWithTheirVersionsAndTheSwitch() throws IOException {
        Map<String, List<String>> rows = Files.readString(PAGE)
                .lines()
                .filter(line -> line.matches("(\\|[^|]+){3}\\|(Yes|No)\\|"))
                .map(line -> List.of(line.substring(1).split("\\|", -1)))
                .collect(Collectors.toMap(cells -> cells.get(0), cells -> cells));
        List<RedisLibrary> libraries = Stream.of(RedisLibrary.values())
                .filter(library -> library != RedisLibrary.REDIS_ITSELF)
                .toList();

        assertThat(rows)
                .containsOnlyKeys(
                        libraries.stream().map(library -> library.title).toList());
        for (RedisLibrary library : libraries) {
            List<String> cells = rows.get(library.title);
            assertThat(pins(library)).as(library.title).contains(cells.get(1).replaceAll(".* ", ""));
            assertThat(cells.get(3))
                    .as(library.title)
                    .isEqualTo(library.keys == RedisLibrary.Keys.INDEPENDENT ? "Yes" : "No");
        }
    }

    private static String pins(RedisLibrary library) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String file : PINS.get(library.language())) {
            text.append(Files.readString(
                    RedisLibrary.FOLDER.resolve(library.language()).resolve(file)));
        }
        return text.toString();
    }
}
