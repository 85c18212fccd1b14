package dev.quorate.testing;

import dev.quorate.testing.Suites.TestCase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the tests of a checkout in their sources. It knows one tag, that of planted mistakes. */
final class TestSources {
    private static final String FOLDER = "src/test/java";

    /** How far a module may be below the checkout. */
    private static final int MAX_DEPTH = 2;

    private static final Pattern METHOD = Pattern.compile(
            "(?m)^ *@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b(?s:.*?)(?:void|>) (\\w+)\\(");

    private TestSources() {}

    static List<TestCase> in(Path checkout) throws IOException {
        List<TestCase> tests = new ArrayList<>();
        try (Stream<Path> modules =
                Files.find(checkout, MAX_DEPTH, (path, attributes) -> Files.isDirectory(path.resolve(FOLDER)))) {
            for (Path module : modules.toList()) {
                Path folder = module.resolve(FOLDER);
                try (Stream<Path> files = Files.find(
                        folder,
                        Integer.MAX_VALUE,
                        (path, attributes) -> path.toString().endsWith(".java"))) {
                    files.forEach(
                            file -> tests.addAll(of(checkout.relativize(module).toString(), folder, file)));
                }
            }
        }
        return tests;
    }

    /** A class that extends another gets the tests that it inherits from its own folder, or else one that stands for them. */
    private static List<TestCase> of(String module, Path folder, Path file) {
        String className =
                folder.relativize(file).toString().replace(".java", "").replace('/', '.');
        String simpleName = file.getFileName().toString().replace(".java", "");
        String text = read(file);
        if (text.contains("abstract class " + simpleName + " ")) {
            return List.of();
        }
        List<String> methods = new ArrayList<>(methodsIn(text));
        Pattern.compile("class " + simpleName + " extends (\\w+)")
                .matcher(text)
                .results()
                .map(parent -> file.resolveSibling(parent.group(1) + ".java"))
                .filter(Files::exists)
                .forEach(parent -> methods.addAll(methodsIn(read(parent))));
        if (methods.isEmpty() && simpleName.matches(".*(Test|IT)")) {
            methods.add("inherited");
        }
        List<TestCase> tests = new ArrayList<>();
        for (String method : methods) {
            tests.add(new TestCase(module, className, method, Set.of()));
            if (text.contains("@WithMistakes")) {
                tests.add(new TestCase(module, className, method, Set.of("mistake")));
            }
        }
        return tests;
    }

    private static List<String> methodsIn(String text) {
        return METHOD.matcher(text).results().map(method -> method.group(1)).toList();
    }

    /** Surefire and Failsafe choose classes by their names. */
    static boolean isFoundByMaven(Path checkout, TestCase test) {
        return test.className().endsWith("Test")
                || (test.className().endsWith("IT")
                        && read(checkout.resolve(test.module()).resolve("pom.xml"))
                                .contains("maven-failsafe-plugin"));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
