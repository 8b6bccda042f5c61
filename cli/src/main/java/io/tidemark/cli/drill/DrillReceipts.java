// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.RestoreDrillResult;
import java.util.Set;
import java.util.function.BiFunction;

/** Records the result of a drill for {@code tidemark doctor}. A failure to do so does not change the result. */
record DrillReceipts(Terminal terminal, boolean passed, long recoveryTimeMs) {
    void record(
            Admin admin,
            Set<String> topics,
            BiFunction<BackupStatus.Builder, RestoreDrillResult, BackupStatus.Builder> field) {
        RestoreDrillResult result = RestoreDrillResult.newBuilder()
                .setPassed(passed)
                .setRecoveryTimeMs(recoveryTimeMs)
                .build();
        try {
            admin.recordBackups(admin.listTopics().stream()
                    .filter(topic -> topics.contains(topic.getName()))
                    .map(topic -> field.apply(BackupStatus.newBuilder().setTopicId(topic.getTopicId()), result)
                            .build())
                    .toList());
        } catch (TidemarkException e) {
            terminal.warn("the result was not recorded for 'tidemark doctor': " + e.getMessage());
        }
    }
}
