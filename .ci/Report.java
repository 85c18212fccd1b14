import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Sums up a build: {@code java Report.java TEST-*.xml}. The last line has the totals. The exit code is 1 if a
 * test failed or none passed.
 */
final class Report {
    private static final int SLOWEST = 30;
    private static final int LONGEST_LINE = 400;
    private static final int MOST_OUTPUTS = 10;

    /** A test prints its seed first, and the logs of its nodes last. */
    private static final int FIRST_LINES = 20;

    private static final int LAST_LINES = 400;

    private final Map<String, Double> secondsByClass = new TreeMap<>();
    private final List<String> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final Map<String, List<String>> outputOfFailed = new TreeMap<>();
    private int passed;

    public static void main(String[] arguments) throws Exception {
        Report report = new Report();
        for (String file : arguments) {
            report.add(DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(Path.of(file).toFile())
                    .getDocumentElement());
        }
        report.print();
        System.exit(report.failed.isEmpty() && report.passed > 0 ? 0 : 1);
    }

    private void add(Element suite) {
        String className = suite.getAttribute("name").replace("dev.quorate.", "");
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

    private void print() {
        outputOfFailed.entrySet().stream()
                .limit(MOST_OUTPUTS)
                .forEach(entry -> section("Output of " + entry.getKey(), entry.getValue()));
        section(
                "Slowest classes",
                secondsByClass.entrySet().stream()
                        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                        .limit(SLOWEST)
                        .map(entry -> "%5.0f s  %s".formatted(entry.getValue(), entry.getKey()))
                        .toList());
        section("Skipped tests (-Psoak runs those that lack a system property)", skipped);
        section("Failed tests", failed);
        System.out.printf("%n%d passed, %d failed, %d skipped%n", passed, failed.size(), skipped.size());
    }

    private static void section(String title, List<String> lines) {
        if (!lines.isEmpty()) {
            System.out.println("\n" + title + ":");
        }
        for (String line : lines) {
            System.out.println("  " + (line.length() > LONGEST_LINE ? line.substring(0, LONGEST_LINE) + "..." : line));
        }
    }
}
