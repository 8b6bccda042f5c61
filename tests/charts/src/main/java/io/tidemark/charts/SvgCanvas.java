// SPDX-License-Identifier: Apache-2.0
package io.tidemark.charts;

import static io.tidemark.charts.Markup.escaped;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Builds an SVG image. A shape's {@code style} is a list of CSS classes that the enclosing page defines. */
public final class SvgCanvas {
    /** A position in pixels from the top left corner. */
    public record Point(double x, double y) {}

    private final StringBuilder body = new StringBuilder();
    private final int width;
    private final int height;

    /** Creates an empty image of the given size in pixels. */
    public SvgCanvas(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /** Adds CSS rules, for an image that has no enclosing page. */
    public void styleSheet(String rules) {
        add("<style>%s</style>", escaped(rules));
    }

    /** Draws a straight line. */
    public void line(double x1, double y1, double x2, double y2, String style) {
        add("<line x1='%.1f' y1='%.1f' x2='%.1f' y2='%.1f' class='%s'/>", x1, y1, x2, y2, escaped(style));
    }

    /** Draws a line through the points. */
    public void path(List<Point> points, String style) {
        String coordinates = points.stream()
                .map(point -> String.format(Locale.ROOT, "%.1f,%.1f", point.x(), point.y()))
                .collect(Collectors.joining(" "));
        add("<polyline fill='none' points='%s' class='%s'/>", coordinates, escaped(style));
    }

    /** Marks a data point. */
    public void dot(double x, double y, String style) {
        add("<circle cx='%.1f' cy='%.1f' r='3.5' class='%s'/>", x, y, escaped(style));
    }

    /** Fills a rectangle with a color. It is at least half a pixel wide, so that short intervals stay visible. */
    public void rectangle(Point topLeft, Point bottomRight, String color, String tooltip) {
        add(
                "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'><title>%s</title></rect>",
                topLeft.x(),
                topLeft.y(),
                Math.max(0.5, bottomRight.x() - topLeft.x()),
                bottomRight.y() - topLeft.y(),
                escaped(color),
                escaped(tooltip));
    }

    /** Draws text; the anchor is {@code start}, {@code middle} or {@code end}. */
    public void text(double x, double y, String anchor, String text) {
        add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, escaped(anchor), escaped(text));
    }

    private void add(String format, Object... values) {
        body.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    /** Returns the {@code svg} element. */
    public String toSvg() {
        return String.format(
                Locale.ROOT,
                "<svg viewBox='0 0 %1$d %2$d' width='%1$d' height='%2$d' xmlns='http://www.w3.org/2000/svg'>%n%3$s</svg>",
                width,
                height,
                body);
    }
}
