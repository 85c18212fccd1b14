package dev.quorate.core.mistakes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The edits of one class, from the file with its simple name, so that they follow the class into another package. If two classes have that name, the file is in a folder with the name of its package. Blank lines separate the edits. Each
 * line is a comment after {@code #}, or begins with {@code import}, {@code member}, {@code mistake}, {@code find} or {@code replace}, and may be repeated.
 *
 * @param members the lines of fields and methods that the edits need
 */
record EditFile(Path source, List<String> imports, List<String> members, List<Edit> edits) {
    static final String FOLDER = "src/test/mistakes";

    /** Tests run in the folder of their module, and may edit its classes and those of the module above it. Those in {@code node} may also edit core and the simulation. */
    private static final List<Path> SOURCES = List.of(
            Path.of("src/main/java"),
            Path.of("../src/main/java"),
            Path.of("../core/src/main/java"),
            Path.of("../simulation/src/main/java"));

    /** May list further folders of sources, one a line. */
    private static final Path MORE_SOURCES = Path.of(FOLDER, "sources");

    static List<EditFile> ofThisModule() {
        String more = Files.exists(MORE_SOURCES) ? read(MORE_SOURCES) : "";
        Stream<Path> folders = Stream.concat(SOURCES.stream(), more.lines().map(Path::of));
        List<Path> sources = folders.map(folder -> folder.toAbsolutePath().normalize())
                .distinct()
                .filter(Files::isDirectory)
                .flatMap(folder -> filesIn(folder).stream())
                .toList();
        return filesIn(Path.of(FOLDER)).stream()
                .map(file -> parse(sourceOf(file, sources), read(file)))
                .toList();
    }

    private static Path sourceOf(Path file, List<Path> sources) {
        String name = Path.of(FOLDER).relativize(file).toString().replace(".txt", ".java");
        List<Path> found =
                sources.stream().filter(source -> source.endsWith(name)).toList();
        if (found.size() != 1) {
            throw new AssertionError(file + " must have the name of exactly one class, but matches " + found);
        }
        return found.get(0);
    }

    static EditFile parse(Path source, String text) {
        List<Edit> edits = new ArrayList<>();
        for (String block : text.split("\\R\\s*\\R")) {
            List<String> mistakes = valuesOf("mistake", block);
            String find = String.join(" ", valuesOf("find", block));
            String replace = String.join(" ", valuesOf("replace", block));
            boolean isEdit = !mistakes.isEmpty() && !find.isEmpty();
            String allowed = isEdit ? "#.*|(mistake|find|replace) .*" : "#.*|(import|member) .*";
            if (!block.lines().allMatch(line -> line.matches(allowed))) {
                throw new AssertionError("an edit of " + source.getFileName() + " is malformed:\n" + block);
            }
            if (isEdit) {
                edits.add(new Edit(mistakes, find, replace));
            }
        }
        return new EditFile(source, valuesOf("import", text), valuesOf("member", text), edits);
    }

    private static List<String> valuesOf(String keyword, String text) {
        return text.lines()
                .filter(line -> line.startsWith(keyword + " "))
                .map(line -> line.substring(keyword.length()).strip())
                .toList();
    }

    Stream<String> mistakes() {
        return edits.stream().flatMap(edit -> edit.mistakes().stream());
    }

    String editedSource() {
        String added = imports.stream().map(name -> " import " + name + ";").collect(Collectors.joining());
        String edited = Edit.applyAll(source.getFileName().toString(), read(source), edits)
                .replaceFirst("(?m)^package .*;", "$0" + added);
        return edited.substring(0, edited.lastIndexOf('}')) + String.join("\n", members) + "}";
    }

    static List<Path> filesIn(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().matches(".*\\.(java|txt)"))
                    .sorted()
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
