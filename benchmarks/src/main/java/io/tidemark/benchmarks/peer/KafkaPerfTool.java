// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.ProducerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** Arguments and output of {@code kafka-producer-perf-test}. */
final class KafkaPerfTool {
    static final String CLASS = "org.apache.kafka.tools.ProducerPerformance";

    private static final Pattern REPORT = Pattern.compile("records sent, ([0-9.]+) records/sec");

    private KafkaPerfTool() {}

    static List<String> arguments(
            String bootstrap, String topic, ProducerSettings settings, int valueBytes, long recordCount) {
        List<String> words = new ArrayList<>(List.of(
                "--bootstrap-server",
                bootstrap,
                "--topic",
                topic,
                "--record-size",
                String.valueOf(valueBytes),
                "--num-records",
                String.valueOf(recordCount),
                "--throughput",
                "-1",
                "--command-property"));
        settings.values().forEach((name, value) -> words.add(name + "=" + value));
        return words;
    }

    /**
     * The best rate of the tool's reporting intervals, in records per second. The first intervals are those of a cold
     * client.
     */
    static OptionalDouble bestRate(String output) {
        return REPORT.matcher(output)
                .results()
                .mapToDouble(report -> Double.parseDouble(report.group(1)))
                .max();
    }
}
