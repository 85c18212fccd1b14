package dev.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Divides the tests into the suites of {@code .ci/run}. The head of {@link #FILE} describes its lines. */
record Suites(List<Rule> rules) {
    static final String FILE = ".ci/suites.txt";

    /** @param className with its package, and without a nested class */
    record TestCase(String module, String className, String method, Set<String> tags) {}

    /** One pattern of a line. */
    record Rule(String suite, String module, String pattern) {
        boolean matches(TestCase test) {
            if (!module.equals(test.module())) {
                return false;
            }
            if (pattern.startsWith("@")) {
                return test.tags().contains(pattern.substring(1));
            }
            String[] parts = pattern.split("#", 2);
            String className = test.className().replaceFirst("^dev\\.quorate\\.", "");
            return className.matches("(?:.*\\.)?" + expressionOf(parts[0]))
                    && (parts.length == 1 || test.method().matches(expressionOf(parts[1])));
        }

        private static String expressionOf(String glob) {
            return Arrays.stream(glob.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        }
    }

    static Suites of(Path checkout) {
        try {
            return parse(Files.readString(checkout.resolve(FILE)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static Suites parse(String text) {
        List<Rule> rules = new ArrayList<>();
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split("\\s+");
            if (words.length < 3) {
                throw new IllegalArgumentException(
                        "a line of " + FILE + " needs a suite, a module and a pattern, but is: " + line);
            }
            Arrays.stream(words).skip(2).forEach(pattern -> rules.add(new Rule(words[0], words[1], pattern)));
        }
        return new Suites(List.copyOf(rules));
    }

    List<String> names() {
        return rules.stream().map(Rule::suite).distinct().toList();
    }

    Optional<Rule> ruleFor(TestCase test) {
        return rules.stream().filter(rule -> rule.matches(test)).findFirst();
    }
}
