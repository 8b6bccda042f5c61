// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import io.tidemark.charts.Scale;
import io.tidemark.charts.SvgCanvas;
import java.util.List;

/** Ratios with their intervals on one logarithmic axis, with the line of equality. */
final class RatioPlot {
    private static final int LEFT = 430;
    private static final int RIGHT = 860;
    private static final int ROW = 22;
    private static final int TOP = 30;
    private static final double LOWEST = 1.0 / 64;
    private static final double HIGHEST = 64;
    private static final Scale X = Scale.logarithmic(LOWEST, HIGHEST, LEFT, RIGHT);

    private RatioPlot() {}

    static String picture(List<Comparison.Row> rows) {
        int bottom = TOP + rows.size() * ROW;
        SvgCanvas canvas = new SvgCanvas(RIGHT + 90, bottom + 20);
        for (double tick = LOWEST; tick <= HIGHEST; tick *= 4) {
            canvas.line(X.at(tick), TOP - 6, X.at(tick), bottom, tick == 1 ? "even" : "grid");
            canvas.text(X.at(tick), TOP - 12, "middle", tick < 1 ? "1/" + Math.round(1 / tick) : "" + Math.round(tick));
        }
        for (int i = 0; i < rows.size(); i++) {
            draw(canvas, rows.get(i), TOP + i * ROW + ROW / 2.0);
        }
        return canvas.toSvg();
    }

    private static void draw(SvgCanvas canvas, Comparison.Row row, double y) {
        canvas.text(LEFT - 12, y + 4, "end", row.scenario() + " " + row.metric() + " / " + row.peer());
        MedianInterval ratio = row.ratio();
        canvas.line(X.at(ratio.low()), y, X.at(ratio.high()), y, "interval");
        canvas.dot(X.at(ratio.median()), y, Findings.isBehind(row) ? "missed" : "reached");
        canvas.text(RIGHT + 12, y + 4, "start", Numbers.text(ratio.median()) + " ×");
    }
}
