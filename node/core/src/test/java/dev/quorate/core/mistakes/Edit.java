package dev.quorate.core.mistakes;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Replaces an expression or statements of the source while one of its mistakes is on. The original stays as the other branch of a condition, so an edit
 * that is off changes nothing, edits may lie within each other, and all lines keep their numbers.
 *
 * @param find occurs once in the source, whatever the white space. If it has two backticks, only the part between them is replaced
 * @param replace statements if the replaced part is empty or ends like a statement, and otherwise an expression
 */
record Edit(List<String> mistakes, String find, String replace) {
    /** The replaced part, as positions among the characters of the source that are no white space. */
    private record Span(int start, int endExclusive, String opening, String closing) {}

    /** Fails unless each edit finds its text exactly once. */
    static String applyAll(String file, String source, List<Edit> edits) {
        int[] positions = IntStream.range(0, source.length())
                .filter(at -> !Character.isWhitespace(source.charAt(at)))
                .toArray();
        String dense = dense(source);
        String[] pieces = source.split("");
        // Inner edits come first, so that the outer ones enclose them.
        List<Span> spans = edits.stream()
                .map(edit -> edit.spanIn(file, dense))
                .sorted(Comparator.comparingInt(span -> span.endExclusive - span.start))
                .toList();
        for (Span span : spans) {
            int first = positions[span.start];
            if (span.start == span.endExclusive) {
                pieces[first] = span.opening + span.closing + pieces[first];
            } else {
                pieces[first] = span.opening + pieces[first];
                pieces[positions[span.endExclusive - 1]] += span.closing;
            }
        }
        return String.join("", pieces);
    }

    private Span spanIn(String file, String denseSource) {
        String[] parts = dense(find.contains("`") ? find : "`" + find + "`").split("`", -1);
        if (parts.length != 3) {
            throw new AssertionError(mistakes + " of " + file + " must have two backticks or none: " + find);
        }
        String text = String.join("", parts);
        int at = denseSource.indexOf(text);
        if (at < 0 || at != denseSource.lastIndexOf(text)) {
            throw new AssertionError("renew the edit of " + mistakes + " in " + EditFile.FOLDER + ": " + file
                    + (at < 0 ? " does not contain " : " contains more than once ") + find);
        }
        String replaced = parts[1];
        int start = at + parts[0].length();
        String isOn = mistakes.stream()
                .map(mistake -> Planted.class.getName() + ".is(\"" + mistake + "\")")
                .collect(Collectors.joining(" || "));
        return replaced.isEmpty() || replaced.endsWith(";") || replaced.endsWith("}")
                ? new Span(start, start + replaced.length(), "if (" + isOn + ") { " + replace + " } else { ", " } ")
                : new Span(start, start + replaced.length(), "(" + isOn + " ? (" + replace + ") : (", "))");
    }

    private static String dense(String text) {
        return text.replaceAll("\\p{javaWhitespace}", "");
    }
}
