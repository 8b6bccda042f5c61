// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import static io.tidemark.monitoring.Packaged.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.engine.observe.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules, the dashboard and the runbook name only what exists. */
class AlertRulesTest {
    private static final String RUNBOOK = "docs/operations/alerts.md";
    private static final String METRIC = "\\b(tidemark_\\w+)";
    private static final String ALERT = "- alert: (\\w+)";

    @Test
    void theBackupAlertAndDoctorHaveTheSameLimit() throws IOException {
        assertThat(Packaged.rules())
                .contains("(tidemark_topic_backup_age_seconds) > " + Diagnostics.BACKUP_MAX_AGE.toHours() + " * 3600");
    }

    @Test
    void everyMetricAndLabelExists() throws IOException {
        List<String> texts = new ArrayList<>(Packaged.dashboardQueries());
        texts.addAll(List.of(Packaged.rules().split("- alert: ", -1)));
        texts.addAll(List.of(Packaged.read(RUNBOOK), Packaged.read("docs/operations/monitoring.md")));
        for (String text : texts) {
            Set<String> labels = new HashSet<>(Set.of("job", "cluster", "instance", "le", "area"));
            find(METRIC, text).forEach(name -> labels.addAll(metric(name).labels()));
            find("by \\(([\\w, ]+)\\)", text)
                    .forEach(list -> assertThat(labels).as(text).contains(list.split(", ", -1)));
            assertThat(find("\\$labels\\.(\\w+)", text)).as(text).isSubsetOf(labels);
            assertThat(find("(\\w+)=~?\"", text)).as(text).isSubsetOf(labels);
        }
    }

    @Test
    void everyAlertLinksToItsOwnRunbookEntry() throws IOException {
        List<String> alerts = find(ALERT, Packaged.rules());

        assertThat(find("(?m)^### (.+)", Packaged.read(RUNBOOK))).isNotEmpty().isEqualTo(alerts);
        assertThat(find("runbook_url: (.+)", Packaged.rules()))
                .isEqualTo(alerts.stream()
                        .map(alert -> RUNBOOK + "#" + anchor(alert))
                        .toList());
    }

    @Test
    void theRunbookLinksToHeadingsThatExist() throws IOException {
        for (String link : find("]\\(([^)]+#[^)]+)\\)", Packaged.read(RUNBOOK))) {
            String[] parts = link.split("#", 2);
            assertThat(find("(?m)^#+ (.+)", Packaged.read("docs/operations/" + parts[0])))
                    .map(AlertRulesTest::anchor)
                    .contains(parts[1]);
        }
    }

    @Test
    void everyAlertHasAFaultInThePrometheusTest() throws IOException {
        String test = Packaged.read("tests/system/src/test/java/io/tidemark/monitoring/PrometheusAlertsTest.java")
                + Packaged.read("tests/system/src/test/java/io/tidemark/monitoring/ConsumerAlertsTest.java")
                + Packaged.read("tests/system/src/test/java/io/tidemark/monitoring/QueueAlertsTest.java")
                + Packaged.read("tests/system/src/test/java/io/tidemark/monitoring/SiteAlertsTest.java");
        String awaited = String.join(",", find("awaitFiring\\(([^)]+)\\)", test));

        assertThat(find("\"(\\w+)\"", awaited))
                .map(name -> "Tidemark" + name)
                .hasSameElementsAs(find(ALERT, Packaged.rules()));
    }

    private static Metric metric(String series) {
        return Stream.of(Metric.values())
                .filter(metric ->
                        series.equals(metric.exportedName() + (metric.type().equals("histogram") ? "_bucket" : "")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no such metric: " + series));
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replace(' ', '-');
    }
}
