package dev.quorate.benchmarks.report;

import static dev.quorate.benchmarks.report.Text.decimal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Text of a picture in SVG. It brings its own background, so that it can be read on a dark page as well as on a white one. */
public final class Svg {
    /** In the picture's units, to the right and down. */
    public record Point(double x, double y) {
        private String text() {
            return decimal(x) + "," + decimal(y);
        }
    }

    /** Which end of a text is at its point. */
    public enum Anchor {
        start,
        middle,
        end
    }

    private final StringBuilder body = new StringBuilder();
    private final int width;
    private final int height;
    private final String title;

    /** @param title for screen readers */
    public Svg(int width, int height, String title) {
        this.width = width;
        this.height = height;
        this.title = title;
    }

    public static String background() {
        return "#ffffff";
    }

    public static String ink() {
        return "#1f2328";
    }

    public static String faintInk() {
        return "#59636e";
    }

    public static String grid() {
        return "#e4e7eb";
    }

    public static String border() {
        return "#afb8c1";
    }

    public void rectangle(Point corner, double wide, double high, String fill, String stroke) {
        add("<rect x=\"" + decimal(corner.x()) + "\" y=\"" + decimal(corner.y()) + "\" width=\"" + decimal(wide)
                + "\" height=\"" + decimal(high) + "\" fill=\"" + escaped(fill) + "\" stroke=\"" + escaped(stroke)
                + "\"/>");
    }

    /** Through all the points, in their order. */
    public void line(List<Point> points, String stroke, double thickness) {
        add("<polyline points=\""
                + points.stream().map(Point::text).collect(Collectors.joining(" ")) + "\" fill=\"none\" stroke=\""
                + escaped(stroke) + "\" stroke-width=\"" + decimal(thickness) + "\"/>");
    }

    void dot(Point centre, double radius, String fill) {
        add("<circle cx=\"" + decimal(centre.x()) + "\" cy=\"" + decimal(centre.y()) + "\" r=\"" + decimal(radius)
                + "\" fill=\"" + escaped(fill) + "\"/>");
    }

    public void text(Point at, Anchor anchor, int size, String fill, String text) {
        text(at, anchor, size, fill, "", text);
    }

    /** Text that runs upwards. */
    public void upright(Point at, int size, String fill, String text) {
        text(
                at,
                Anchor.middle,
                size,
                fill,
                " transform=\"rotate(-90 " + decimal(at.x()) + " " + decimal(at.y()) + ")\"",
                text);
    }

    private void text(Point at, Anchor anchor, int size, String fill, String more, String text) {
        add("<text x=\"" + decimal(at.x()) + "\" y=\"" + decimal(at.y()) + "\" text-anchor=\"" + anchor
                + "\" font-size=\"" + size + "\" fill=\"" + escaped(fill) + "\"" + more + ">" + escaped(text)
                + "</text>");
    }

    private void add(String element) {
        body.append("  ").append(element).append('\n');
    }

    /** Escapes characters that have a meaning in XML. */
    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    /** Whether a picture can be saved in this file. Commands ask before they measure, so that a wrong name does not cost the run. */
    public static boolean canWrite(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        return Files.exists(file)
                ? !Files.isDirectory(file) && Files.isWritable(file)
                : folder != null && Files.isDirectory(folder) && Files.isWritable(folder);
    }

    @Override
    public String toString() {
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + width + " " + height + "\" width=\"" + width
                + "\" height=\"" + height + "\" role=\"img\" font-family=\"system-ui, sans-serif\">\n  <title>"
                + escaped(title) + "</title>\n" + body + "</svg>\n";
    }
}
