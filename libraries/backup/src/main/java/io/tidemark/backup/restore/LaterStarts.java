// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.transfer.follow.KeptTiering;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TierExpiry;
import io.tidemark.v1.TierOffer;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The partitions that a restore from the tier begins at the store's start, because the old cluster's retention had reached that offset
 * after the restored time. What a trim or a lowered retention has deleted is not given up, since undoing that may be the purpose of the restore.
 */
final class LaterStarts {
    private static final int LINES_MAX = 20;

    private final Map<TopicPartition, Long> starts = new TreeMap<>();
    /** Where a restore without the tier begins. */
    private final Map<TopicPartition, Long> plannedStarts = new TreeMap<>();

    private final List<String> lines = new ArrayList<>();
    private final List<PlanWarning> omissions = new ArrayList<>();

    /** Whether the store records that retention moved its start, and that this was no shorter than in the restored settings. */
    static boolean haveExpired(TierOffer offer, TopicSettings restored) {
        TierExpiry expiry = offer.getExpiry();
        return expiry.getEndOffset() >= offer.getStartOffset()
                && keepsAsMuch(expiry.getRetentionMs(), "retention.ms", restored)
                && keepsAsMuch(expiry.getRetentionBytes(), "retention.bytes", restored);
    }

    private static boolean keepsAsMuch(long applied, String key, TopicSettings restored) {
        long limit = KeptTiering.limit(key, restored.effective(key).orElse(null));
        return applied < 0 || (limit >= 0 && applied >= limit);
    }

    void add(TopicPlan topic, int number, long startOffset) {
        TopicPartition partition = new TopicPartition(topic.destination().name(), number);
        starts.put(partition, startOffset);
        long planned = topic.partitions().get(number).startOffset();
        plannedStarts.put(partition, planned);
        lines.add(partition + " begins at offset " + startOffset + " instead of " + planned);
    }

    /** Moves the groups up to the starts. Below them, a consumer would reset its position, by default to the end. */
    SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> raise(RestorePlan plan) {
        SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups = new TreeMap<>(plan.groups());
        plan.groups().forEach((group, offsets) -> {
            SortedMap<TopicPartition, OffsetAndMetadata> raised = new TreeMap<>(offsets);
            List<String> skipped = new ArrayList<>();
            offsets.forEach((partition, offset) -> {
                long start = starts.getOrDefault(partition, 0L);
                if (offset.offset() < start) {
                    long first = Math.max(offset.offset(), plannedStarts.getOrDefault(partition, 0L));
                    skipped.add(partition + " (offsets " + first + " to " + (start - 1) + ")");
                    raised.put(partition, new OffsetAndMetadata(start, OptionalInt.empty(), offset.metadata()));
                }
            });
            if (!skipped.isEmpty() && omissions.size() < LINES_MAX) {
                omissions.add(WarningCode.GROUP_SKIPS_EXPIRED.of(
                        group,
                        "Group " + Names.brief(List.of(group))
                                + " had not read records that the tier no longer has, and skips them: "
                                + Names.brief(skipped)
                                + ". To get them, restore the topic without --from-tier."));
            }
            // A share group continues at the log start by itself, and its state is relative to its offset.
            if (!skipped.isEmpty() && !plan.shareStates().containsKey(group)) {
                groups.put(group, raised);
            }
        });
        return Collections.unmodifiableSortedMap(groups);
    }

    List<PlanWarning> warnings() {
        List<PlanWarning> warnings = new ArrayList<>(omissions);
        if (!lines.isEmpty()) {
            warnings.add(WarningCode.TIER_RECORDS_EXPIRED.of(
                    starts.keySet().stream().map(TopicPartition::toString).toList(),
                    "The old cluster's retention has deleted records from the tier since the restored time: "
                            + Names.brief(lines)
                            + ". To copy all that the backup has, restore those topics without --from-tier."));
        }
        return warnings;
    }
}
