// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.tidemark.text.Family;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;

/** Gauge values of one scrape. Unlike registered meters, they take no memory between scrapes and cannot go stale. */
public final class Samples {
    private final Map<Metric, List<Sample>> families = new EnumMap<>(Metric.class);

    record Sample(double value, List<String> labels) {}

    /** Adds a series, unless its value is NaN, which means unknown. */
    public void add(Metric metric, double value, String... labelValues) {
        metric.checkLabels(labelValues);
        if (!Double.isNaN(value)) {
            family(metric).add(new Sample(value, List.of(labelValues)));
        }
    }

    /** Adds a series with a whole number. */
    public void add(Metric metric, long value, String... labelValues) {
        add(metric, (double) value, labelValues);
    }

    /** Adds a series that is 1 or 0. */
    public void add(Metric metric, boolean value, String... labelValues) {
        add(metric, value ? 1.0 : 0.0, labelValues);
    }

    /** Adds the series of another set. */
    public void addAll(Samples other) {
        other.families.forEach((metric, samples) -> family(metric).addAll(samples));
    }

    /** Passes the label values and the value of each series of a metric. */
    public void forEach(Metric metric, ObjDoubleConsumer<List<String>> series) {
        of(metric).forEach(sample -> series.accept(sample.labels(), sample.value()));
    }

    List<Sample> of(Metric metric) {
        return families.getOrDefault(metric, List.of());
    }

    private List<Sample> family(Metric metric) {
        return families.computeIfAbsent(metric, unused -> new ArrayList<>());
    }

    /** Writes the Prometheus text format. */
    public void writeTo(Writer out) throws IOException {
        for (Metric metric : families.keySet()) {
            Family family = new Family(out, metric.exportedName(), metric.type(), metric.help(), metric.labels());
            for (Sample sample : of(metric)) {
                family.write(sample.value(), sample.labels());
            }
        }
    }
}
