// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.http.Query;
import io.tidemark.diagnostics.DoctorReport;
import io.tidemark.diagnostics.TopicSafety;
import java.util.List;

/** The doctor's report: which failures each topic survives, and what would make it safer. */
record ProtectionView(long timeMs, List<FindingGroup> findings, Page<TopicSafety> topics) {
    static ProtectionView of(DoctorReport report, Query query) {
        List<TopicSafety> topics = report.topics().stream()
                .filter(safety -> query.matches(safety.topic()))
                .toList();
        return new ProtectionView(report.timeMs(), FindingGroup.of(report.findings()), Page.of(topics, query));
    }
}
