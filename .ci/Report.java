import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Sums up tests, in the root of the checkout. Its first argument chooses what it prints:
 *
 * <ul>
 *   <li>{@code --run FOLDER SUITE...}: the failures, the slowest classes and the result of each suite that {@code .ci/run} has left in that folder, and the
 *       suites that did not run. The last line has the totals, and the exit code is 1 if a suite has failed, or none ran.
 *   <li>{@code --suite FOLDER SUITE}: the result of one suite.
 *   <li>{@code --totals}: the totals of the build that has started it.
 *   <li>{@code --times}: the seconds of each module in the last build.
 * </ul>
 */
final class Report {
    private static final int SLOWEST = 30;
    private static final int LONGEST_LINE = 400;
    private static final int MOST_OUTPUTS = 10;

    /** A test prints its seed first, and the logs of its nodes last. */
    private static final int FIRST_LINES = 20;

    private static final int LAST_LINES = 400;

    /** No installation can give a machine FUSE or loop devices. Any other suite fails if it skips all its tests. */
    private static final Set<String> OPTIONAL_SUITES = Set.of("power");

    private final Map<String, Double> secondsByClass = new TreeMap<>();
    private final Map<String, Long> processorSecondsByClass = new TreeMap<>();
    private final List<String> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final Map<String, List<String>> outputOfFailed = new TreeMap<>();
    private int passed;

    public static void main(String[] arguments) throws Exception {
        switch (arguments.length == 0 ? "" : arguments[0]) {
            case "--times" -> Part.table(Part.ofLastBuild()).forEach(System.out::println);
            case "--totals" -> {
                Part.recordMaven();
                Part all = Part.sum(Part.ofLastBuild().values());
                printTotals(all.passed(), all.failed(), all.skipped());
            }
            case "--suite" -> System.out.println(new Report().addSuite(Path.of(arguments[1], arguments[2])));
            case "--run" ->
                System.exit(printRun(Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length)) ? 0 : 1);
            default -> {
                System.err.println("The first argument must be --run, --suite, --totals or --times.");
                System.exit(2);
            }
        }
    }

    /** Returns whether each suite that ran has passed, or was skipped. */
    private static boolean printRun(Path results, List<String> suites) throws Exception {
        Report report = new Report();
        List<SuiteResult> ran = new ArrayList<>();
        List<String> notRun = new ArrayList<>();
        for (String suite : suites) {
            if (Files.isDirectory(results.resolve(suite))) {
                ran.add(report.addSuite(results.resolve(suite)));
            } else {
                notRun.add(suite);
            }
        }
        report.printDetails();
        section("Suites", ran.stream().map(SuiteResult::toString).toList());
        section("Suites that did not run, and are not counted", notRun);
        printTotals(report.passed, report.failed.size(), report.skipped.size());
        return !ran.isEmpty() && ran.stream().allMatch(suite -> suite.hasPassed() || suite.wasSkipped());
    }

    /** @param isComplete whether each of its builds has succeeded, and no JVM has crashed */
    private record SuiteResult(String name, boolean isComplete, long seconds, int passed, int failed, int skipped) {
        boolean hasPassed() {
            return isComplete && failed == 0 && passed > 0;
        }

        boolean wasSkipped() {
            return OPTIONAL_SUITES.contains(name) && isComplete && failed == 0 && passed == 0 && skipped > 0;
        }

        @Override
        public String toString() {
            return "suite %-20s %s in %2d min %02d s (tests: %d pass, %d fail, %d skip)%s"
                    .formatted(
                            name,
                            hasPassed() ? "passed" : wasSkipped() ? "SKIPPED" : "FAILED",
                            seconds / 60,
                            seconds % 60,
                            passed,
                            failed,
                            skipped,
                            isComplete ? "" : "; see Maven's errors above, since tests may be missing");
        }
    }

    /** The folder has the reports of the suite's builds, and a file with their exit code and seconds. */
    private SuiteResult addSuite(Path folder) throws Exception {
        int passedBefore = passed;
        int failedBefore = failed.size();
        int skippedBefore = skipped.size();
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        for (Path file : filesIn(folder, "TEST-.*\\.xml")) {
            add(parser.parse(file.toFile()).getDocumentElement());
        }
        for (Path file : filesIn(folder, ".*\\.seconds")) {
            processorSecondsByClass.merge(
                    shortened(file.getFileName().toString().replace(".seconds", "")),
                    Long.valueOf(Files.readString(file)),
                    Long::sum);
        }
        String[] outcome = Files.readString(folder.resolve("outcome")).strip().split(" ");
        return new SuiteResult(
                folder.getFileName().toString(),
                outcome[0].equals("0"),
                Long.parseLong(outcome[1]),
                passed - passedBefore,
                failed.size() - failedBefore,
                skipped.size() - skippedBefore);
    }

    private static List<Path> filesIn(Path folder, String namePattern) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .sorted()
                    .toList();
        }
    }

    private static String shortened(String className) {
        return className.replace("dev.quorate.", "");
    }

    private void add(Element suite) {
        String className = shortened(suite.getAttribute("name"));
        secondsByClass.merge(className, Double.valueOf(suite.getAttribute("time")), Double::sum);
        for (Element test : elements(suite, "testcase")) {
            String name = className + "#" + test.getAttribute("name");
            List<Element> failures = elements(test, "failure", "error");
            List<Element> skips = elements(test, "skipped");
            if (!failures.isEmpty()) {
                failed.add(name + ": " + reason(failures.get(0)));
                outputOfFailed.put(name, output(test));
            } else if (!skips.isEmpty()) {
                skipped.add(name + ": " + reason(skips.get(0)));
            } else {
                passed++;
            }
        }
    }

    private static List<Element> elements(Element parent, String... names) {
        List<Element> elements = new ArrayList<>();
        for (String name : names) {
            NodeList found = parent.getElementsByTagName(name);
            for (int i = 0; i < found.getLength(); i++) {
                elements.add((Element) found.item(i));
            }
        }
        return elements;
    }

    /** The message, or else what precedes the frames of the stack trace. */
    private static String reason(Element outcome) {
        String message = outcome.getAttribute("message");
        String reason = message.isBlank() ? outcome.getTextContent().split("\n\tat ", 2)[0] : message;
        return reason.strip().replaceAll("\\s+", " ");
    }

    /** What the test has printed, without the middle if that is long. */
    private static List<String> output(Element test) {
        List<String> lines = new ArrayList<>();
        for (Element stream : elements(test, "system-out", "system-err")) {
            List<String> all = stream.getTextContent().lines().toList();
            if (all.size() <= FIRST_LINES + LAST_LINES) {
                lines.addAll(all);
            } else {
                lines.addAll(all.subList(0, FIRST_LINES));
                lines.add("(" + (all.size() - FIRST_LINES - LAST_LINES) + " more lines)");
                lines.addAll(all.subList(all.size() - LAST_LINES, all.size()));
            }
        }
        return lines;
    }

    private void printDetails() {
        outputOfFailed.entrySet().stream()
                .limit(MOST_OUTPUTS)
                .forEach(entry -> section("Output of " + entry.getKey(), entry.getValue()));
        section(
                "Slowest classes, with the processor time of integration tests and their child processes",
                secondsByClass.entrySet().stream()
                        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                        .limit(SLOWEST)
                        .map(entry -> "%5.0f s %7s  %s"
                                .formatted(entry.getValue(), processorTimeOf(entry.getKey()), entry.getKey()))
                        .toList());
        section("Skipped tests (-Psoak runs those that lack a system property)", skipped);
        section("Failed tests", failed);
    }

    private String processorTimeOf(String className) {
        Long seconds = processorSecondsByClass.get(className);
        return seconds == null ? "" : seconds + " s";
    }

    private static void printTotals(int passed, int failed, int skipped) {
        System.out.printf("%n%d passed, %d failed, %d skipped%n", passed, failed, skipped);
    }

    private static void section(String title, List<String> lines) {
        if (!lines.isEmpty()) {
            System.out.println("\n" + title + ":");
        }
        for (String line : lines) {
            System.out.println("  " + (line.length() > LONGEST_LINE ? line.substring(0, LONGEST_LINE) + "..." : line));
        }
    }

    /** What the JVMs of one module have done. Each leaves a line with the module and these numbers; see {@code dev.quorate.testing.Progress}. */
    private record Part(int passed, int failed, int skipped, long elapsedSeconds, long processorSeconds) {
        private static final Path FOLDER = Path.of("target/test-totals");

        /** Maven is the parent of this process. The compilers run inside it. */
        static void recordMaven() throws IOException {
            ProcessHandle.Info maven =
                    ProcessHandle.current().parent().orElseThrow().info();
            Duration elapsed = maven.startInstant()
                    .map(start -> Duration.between(start, Instant.now()))
                    .orElse(Duration.ZERO);
            Duration processor = maven.totalCpuDuration().orElse(Duration.ZERO);
            Files.writeString(
                    Files.createDirectories(FOLDER).resolve("maven.tsv"),
                    "Maven\t0\t0\t0\t" + elapsed.toSeconds() + "\t" + processor.toSeconds());
        }

        static Map<String, Part> ofLastBuild() throws IOException {
            Map<String, Part> parts = new TreeMap<>();
            for (Path file : filesIn(Files.createDirectories(FOLDER), ".*\\.tsv")) {
                String[] fields = Files.readString(file).split("\t");
                Part part = new Part(
                        Integer.parseInt(fields[1]),
                        Integer.parseInt(fields[2]),
                        Integer.parseInt(fields[3]),
                        Long.parseLong(fields[4]),
                        Long.parseLong(fields[5]));
                parts.merge(fields[0], part, Part::beside);
            }
            return parts;
        }

        static Part sum(Collection<Part> parts) {
            return parts.stream().reduce(new Part(0, 0, 0, 0, 0), Part::beside);
        }

        static List<String> table(Map<String, Part> parts) {
            List<String> rows =
                    new ArrayList<>(List.of("%-20s %6s %8s %10s".formatted("", "tests", "elapsed", "processor")));
            parts.forEach((name, part) -> rows.add(part.row(name)));
            rows.add(sum(parts.values()).row("all"));
            return rows;
        }

        private String row(String name) {
            return "%-20s %6d %8d %10d".formatted(name, passed + failed, elapsedSeconds, processorSeconds);
        }

        private Part beside(Part other) {
            return new Part(
                    passed + other.passed,
                    failed + other.failed,
                    skipped + other.skipped,
                    Math.max(elapsedSeconds, other.elapsedSeconds),
                    processorSeconds + other.processorSeconds);
        }
    }
}
