package dev.quorate.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A safety rule in a page of docs/internals. The title is its heading, the bold start of its paragraph, or the first sentence of its list item.
 *
 * @param link to its heading, or to the heading above it
 */
record DocumentedRule(String number, String title, String link) {
    private static final Pattern HEADING_OR_RULE = Pattern.compile(
            "^#+ (?<heading>[^\\n]*)|^- (?<item>[A-Z]\\d+\\. .*?)\\.\\s|^\\*\\*(?<bold>[A-Z]\\d+\\. .*?)\\.?\\*\\*",
            Pattern.MULTILINE | Pattern.DOTALL);

    /** In the order of their numbers. */
    static List<DocumentedRule> allIn(Path folder) throws IOException {
        List<DocumentedRule> rules = new ArrayList<>();
        try (Stream<Path> pages = Files.list(folder)) {
            for (Path page :
                    pages.filter(file -> file.toString().endsWith(".md")).toList()) {
                rules.addAll(in(page.getFileName().toString(), Files.readString(page)));
            }
        }
        rules.sort(Comparator.comparing((DocumentedRule rule) -> rule.number.charAt(0))
                .thenComparingInt(rule -> Integer.parseInt(rule.number.substring(1))));
        return rules;
    }

    static List<DocumentedRule> in(String fileName, String page) {
        List<DocumentedRule> rules = new ArrayList<>();
        String link = fileName;
        Matcher found = HEADING_OR_RULE.matcher(page);
        while (found.find()) {
            String text = found.group("heading");
            if (text != null) {
                link = fileName + "#" + DocsTest.anchor(text);
            } else {
                text = found.group("item") != null ? found.group("item") : found.group("bold");
            }
            String plain = text.replaceAll("\\s+", " ").replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1");
            if (plain.matches("[A-Z]\\d+\\. .*")) {
                int dot = plain.indexOf('.');
                rules.add(new DocumentedRule(plain.substring(0, dot), plain.substring(dot + 2), link));
            }
        }
        return rules;
    }
}
