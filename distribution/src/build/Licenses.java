import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the licenses of the bundled libraries into one file. Most jars contain no license, and few declare the native code that they embed, so a list
 * completes them. It needs no network. The arguments are the file to write and the class path of the packages.
 */
final class Licenses {
    private static final Path TEXTS = Path.of("src/main/licenses");
    private static final Path LIST = TEXTS.resolve("libraries.txt");
    private static final Pattern LEGAL_FILE = Pattern.compile("(?i).*(licen[cs]e|notice|copying)[^/]*");

    private record Library(String coordinates, String license, String notice) {
        static Library of(String line) {
            String[] fields = line.split(" \\| ");
            if (fields.length != 3) {
                throw new IllegalArgumentException("this line of " + LIST + " needs three fields: " + line);
            }
            return new Library(fields[0], fields[1], fields[2]);
        }

        /** Maven keeps a jar in GROUP/ARTIFACT/VERSION. */
        boolean covers(Path jar) {
            String[] names = coordinates.split(":");
            Path artifact = jar.getParent().getParent();
            return artifact.getParent().endsWith(names[0].replace('.', '/'))
                    && (names.length == 1 || artifact.endsWith(names[1]));
        }
    }

    private final StringBuilder text = new StringBuilder(
            "Quorate's packages bundle these libraries, unchanged. Their licenses and notices follow the list.\n");
    private final TreeSet<String> licenses = new TreeSet<>();

    public static void main(String[] arguments) throws IOException {
        List<Library> libraries = Files.readAllLines(LIST).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Library::of)
                .toList();
        List<Path> jars = Stream.of(arguments[1].split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .map(Path::of)
                .filter(jar -> !jar.getFileName().toString().startsWith("quorate-"))
                .sorted()
                .toList();
        List<Path> unknown = jars.stream()
                .filter(jar -> libraries.stream().noneMatch(library -> library.covers(jar)))
                .toList();
        if (!unknown.isEmpty()) {
            System.err.println(
                    "Look up the licenses of these libraries, and add them to " + LIST.toAbsolutePath() + ":");
            unknown.forEach(System.err::println);
            System.exit(1);
        }
        Licenses writer = new Licenses();
        jars.forEach(jar -> writer.list(jar, libraries));
        writer.addLicenses();
        writer.addFilesIn(jars);
        Path out = Path.of(arguments[0]).toAbsolutePath();
        Files.createDirectories(out.getParent());
        Files.writeString(out, writer.text);
    }

    private void list(Path jar, List<Library> libraries) {
        text.append("\n" + jar.getFileName() + "\n");
        libraries.stream().filter(library -> library.covers(jar)).forEach(library -> {
            text.append("    " + library.license + ": " + library.notice + "\n");
            licenses.add(library.license);
        });
    }

    private void addLicenses() throws IOException {
        licenses.remove("Public Domain");
        for (String license : licenses) {
            Path file = license.equals("Apache-2.0") ? Path.of("../LICENSE") : TEXTS.resolve(license + ".txt");
            section(license, Files.readString(file));
        }
    }

    private void addFilesIn(List<Path> jars) throws IOException {
        Map<String, List<String>> placesByContent = new LinkedHashMap<>();
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    if (!entry.getName().endsWith(".class")
                            && LEGAL_FILE.matcher(entry.getName()).matches()) {
                        String content = new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
                        placesByContent
                                .computeIfAbsent(content, first -> new ArrayList<>())
                                .add(entry.getName() + " in " + jar.getFileName());
                    }
                }
            }
        }
        placesByContent.forEach((content, places) -> section(String.join("\n", places), content));
    }

    private void section(String title, String content) {
        String rule = "=".repeat(80);
        text.append(String.join("\n", "", rule, title, rule, "", content.stripTrailing(), ""));
    }
}
