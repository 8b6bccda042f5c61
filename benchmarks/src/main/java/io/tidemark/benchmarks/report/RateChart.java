// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import io.tidemark.charts.Scale;
import io.tidemark.charts.SvgCanvas;
import io.tidemark.charts.SvgCanvas.Point;
import java.util.List;
import java.util.Optional;

/** The median rates of Tidemark and of both kinds of Kafka, as an SVG file of bars. Each load has its own scale, from zero. */
public final class RateChart {
    private record Load(String scenario, String metric, String label, String unit) {}

    private record Series(String system, String label, String color) {}

    private static final List<Load> LOADS = List.of(
            new Load("small-producers", "recordsPerSecond", "50 small producers", " records/s"),
            new Load("throughput-1k", "mbPerSecond", "16 KiB batches", " MB/s"),
            new Load("tuned-1k", "mbPerSecond", "256 KiB batches", " MB/s"),
            new Load("synchronous-sends", "requestsPerSecond", "Synchronous sends", "/s"),
            new Load("transactions-tuned", "transactionsPerSecond", "Transactions", "/s"),
            new Load("catch-up-warm", "mbPerSecond", "Reads", " MB/s"));
    private static final List<Series> SERIES = List.of(
            new Series(Comparison.OWN_KAFKA, "Tidemark, with fsync", "#17c"),
            new Series("kafka", "Kafka, no fsync", "#d97a1a"),
            new Series("kafka-flushed", "Kafka, with fsync", "#999"));

    private static final int WIDTH = 720;
    private static final int LEFT = 140;
    private static final int RIGHT = 600;
    private static final int TOP = 38;
    private static final int BAR = 14;
    private static final int GROUP = BAR * (SERIES.size() + 1);

    private RateChart() {}

    /** The chart of the loads that all three ran; empty if there is none. */
    public static Optional<String> of(Comparison comparison) {
        List<Load> loads = LOADS.stream()
                .filter(load -> medians(comparison, load).size() == SERIES.size())
                .toList();
        if (loads.isEmpty()) {
            return Optional.empty();
        }
        int height = TOP + loads.size() * GROUP;
        SvgCanvas canvas = new SvgCanvas(WIDTH, height);
        canvas.styleSheet("text{font:12px sans-serif;fill:#222}");
        canvas.rectangle(new Point(0, 0), new Point(WIDTH, height), "#fff", "Median rates; longer is better");
        for (int i = 0; i < SERIES.size(); i++) {
            int x = LEFT + i * (RIGHT - LEFT) / SERIES.size();
            bar(canvas, SERIES.get(i), x, x + BAR, 10, SERIES.get(i).label());
        }
        for (int i = 0; i < loads.size(); i++) {
            draw(canvas, loads.get(i), medians(comparison, loads.get(i)), TOP + i * GROUP);
        }
        return Optional.of(canvas.toSvg() + "\n");
    }

    private static List<Double> medians(Comparison comparison, Load load) {
        return SERIES.stream()
                .map(series -> comparison.values(series.system(), load.scenario(), load.metric()))
                .filter(values -> !values.isEmpty())
                .map(values -> MedianInterval.of(List.copyOf(values.values())).median())
                .toList();
    }

    private static void draw(SvgCanvas canvas, Load load, List<Double> rates, int top) {
        Scale x = Scale.linear(0, rates.stream().reduce(0.0, Math::max), LEFT, RIGHT);
        canvas.text(LEFT - 10, top + 2 * BAR - 3, "end", load.label());
        for (int i = 0; i < rates.size(); i++) {
            double rate = rates.get(i);
            bar(canvas, SERIES.get(i), LEFT, x.at(rate), top + i * BAR, Numbers.text(rate) + load.unit());
        }
    }

    private static void bar(SvgCanvas canvas, Series series, double left, double right, int top, String text) {
        canvas.rectangle(new Point(left, top), new Point(right, top + BAR - 2), series.color(), series.label());
        canvas.text(right + 6, top + BAR - 3, "start", text);
    }
}
