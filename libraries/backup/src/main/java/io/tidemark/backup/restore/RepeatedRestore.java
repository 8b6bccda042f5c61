// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.OffsetGaps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps a repeated command from discarding what clients wrote after its first run had finished. */
final class RepeatedRestore {
    private RepeatedRestore() {}

    static List<PlanWarning> refusals(List<TopicPlan> topics, TargetState state, RestoreTarget target) {
        Map<String, TopicPlan> repeated = topics.stream()
                .filter(topic -> topic.destination().replacesOwnResult())
                .collect(Collectors.toMap(topic -> topic.destination().name(), topic -> topic));
        Map<TopicPartition, Long> restoredEnds = new HashMap<>();
        for (TopicDescription present : state.topics()) {
            TopicPlan plan = repeated.get(present.getName());
            for (int number = 0; plan != null && number < present.getPartitionsCount(); number++) {
                long end = number < plan.partitions().size()
                        ? plan.partitions().get(number).endOffset()
                        : 0;
                restoredEnds.put(
                        new TopicPartition(present.getName(), number),
                        Math.max(
                                end, OffsetGaps.resumeOffset(present.getStatus().getGapsList(), number)));
            }
        }
        Map<TopicPartition, Long> ends =
                restoredEnds.isEmpty() ? Map.of() : target.logEnds(List.copyOf(restoredEnds.keySet()));
        List<String> written = restoredEnds.entrySet().stream()
                .filter(restored -> ends.getOrDefault(restored.getKey(), Long.MAX_VALUE) > restored.getValue())
                .map(restored -> restored.getKey().topic())
                .distinct()
                .toList();
        return written.isEmpty()
                ? List.of()
                : List.of(WarningCode.WRITTEN_SINCE_RESTORE.of(
                        written,
                        "These topics were already restored to this point, and "
                                + (ends.isEmpty() ? "may have been" : "have been") + " written since: "
                                + Names.brief(written)
                                + ". Leave them out, or pass --again to discard their new records too."));
    }
}
