// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.report;

import io.tidemark.charts.Markup;
import io.tidemark.charts.Scale;
import io.tidemark.charts.SvgCanvas;
import io.tidemark.charts.SvgCanvas.Point;
import io.tidemark.simulator.history.FaultRecord;
import java.util.List;
import java.util.stream.IntStream;

/** A chart over the duration of a run, with each fault as a band in the background. */
final class Chart {
    static final String STYLE = "svg{width:100%;height:auto;font-size:9px}.blue{stroke:#1f5fa8}.red{stroke:#b03a2e}";

    private static final int WIDTH = 1100;
    private static final int LEFT = 90;
    private static final double SECOND_NANOS = 1e9;
    private static final int GRID_SECONDS = 5;
    private static final long LEAST_BAND_NANOS = 100_000_000L;

    private final String title;
    private final int height;
    private final SvgCanvas canvas;
    private final Scale seconds;

    Chart(String title, int height, long endNanos, List<FaultRecord> faults) {
        this.title = title;
        this.height = height;
        this.canvas = new SvgCanvas(LEFT + WIDTH + 10, height + 20);
        this.seconds = Scale.linear(0, endNanos / SECOND_NANOS, LEFT, LEFT + WIDTH);
        faults.forEach(this::band);
        for (int second = 0; second * SECOND_NANOS < endNanos; second += GRID_SECONDS) {
            canvas.text(seconds.at(second), height + 14, "middle", second + " s");
        }
    }

    private void band(FaultRecord fault) {
        long shownNanos = Math.max(fault.endNanos(), fault.startNanos() + LEAST_BAND_NANOS);
        rectangle(fault.startNanos(), shownNanos, 0, height, "#f7d9d4", fault.fault() + ": " + fault.targets());
        canvas.text(x(fault.startNanos()) + 2, 9, "start", fault.fault());
    }

    private double x(long timeNanos) {
        return seconds.at(timeNanos / SECOND_NANOS);
    }

    void rectangle(long fromNanos, long toNanos, double top, double thickness, String color, String tooltip) {
        canvas.rectangle(new Point(x(fromNanos), top), new Point(x(toNanos), top + thickness), color, tooltip);
    }

    void label(double y, String text) {
        canvas.text(LEFT - 4, y, "end", text);
    }

    /** Plots one value per second, with {@code max} at the top. */
    void line(double[] values, double max, String style) {
        Scale y = Scale.linear(0, max, height, 12);
        canvas.path(
                IntStream.range(0, values.length)
                        .mapToObj(second -> new Point(seconds.at(second + 0.5), y.at(values[second])))
                        .toList(),
                style);
    }

    String end() {
        return "<h2>" + Markup.escaped(title) + "</h2>" + canvas.toSvg();
    }
}
