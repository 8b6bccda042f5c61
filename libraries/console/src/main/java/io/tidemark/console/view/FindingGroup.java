// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.source.Topology;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.Severity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The findings of one kind. A lost broker causes thousands, so only the first few are listed. */
record FindingGroup(FindingCode code, Severity severity, int count, List<Example> examples) {
    private static final int EXAMPLES_MAX = 10;

    record Example(String subject, @Nullable String topic, String message, String remedy) {
        static Example of(Finding finding) {
            return new Example(
                    finding.resource().label(), finding.resource().topic(), finding.message(), finding.remedy());
        }

        boolean isInternal() {
            return topic != null && Topology.isInternal(topic);
        }
    }

    /** Errors, then warnings. */
    static List<FindingGroup> of(List<Finding> findings) {
        Map<FindingCode, List<Finding>> byCode = findings.stream()
                .filter(finding -> finding.severity() != Severity.INFO)
                .collect(Collectors.groupingBy(Finding::code, TreeMap::new, Collectors.toList()));
        return byCode.values().stream()
                .map(FindingGroup::ofOneKind)
                .sorted(Comparator.comparing(FindingGroup::severity).reversed())
                .toList();
    }

    private static FindingGroup ofOneKind(List<Finding> findings) {
        FindingCode code = findings.get(0).code();
        List<Example> examples = findings.stream()
                .map(Example::of)
                .sorted(Comparator.comparing(Example::isInternal))
                .limit(EXAMPLES_MAX)
                .toList();
        return new FindingGroup(code, code.severity(), findings.size(), examples);
    }
}
