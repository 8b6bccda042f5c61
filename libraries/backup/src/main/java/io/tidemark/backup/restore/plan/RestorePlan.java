// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.ShareState;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * What a restore would do.
 *
 * @param timeMs the point in time, in epoch milliseconds
 * @param groups the offsets to commit, by group id and by the topics' final names
 * @param problems why the plan cannot run, each with a remedy
 * @param warnings accepted losses, and differences from the source
 * @param omissions the warnings about something that was asked for, and is left out or inexact
 * @param shareStates for those of {@code groups} that are share groups, the state above each offset
 * @param groupConfigs the configs to set, by group id
 * @param findings the warnings with their codes, the losses first. The omissions are its errors, and {@code warnings} lacks only
 *     the loss that a replacement intends.
 * @param refusals the problems with their codes
 */
public record RestorePlan(
        long timeMs,
        List<TopicPlan> topics,
        SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups,
        List<String> problems,
        List<String> warnings,
        List<String> omissions,
        SortedMap<String, SortedMap<TopicPartition, ShareState>> shareStates,
        SortedMap<String, Map<String, String>> groupConfigs,
        List<PlanWarning> findings,
        List<PlanWarning> refusals) {
    /** A plan whose sentences follow from its refusals and findings. */
    public RestorePlan(
            long timeMs,
            List<TopicPlan> topics,
            SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups,
            List<PlanWarning> refusals,
            List<PlanWarning> findings,
            SortedMap<String, SortedMap<TopicPartition, ShareState>> shareStates,
            SortedMap<String, Map<String, String>> groupConfigs) {
        this(
                timeMs,
                topics,
                groups,
                Warnings.messages(refusals),
                Warnings.sorted(findings).stream()
                        .filter(warning -> !WarningCode.RECORDS_DISCARDED.isCodeOf(warning))
                        .map(PlanWarning::getMessage)
                        .toList(),
                Warnings.messages(Warnings.errors(findings)),
                shareStates,
                groupConfigs,
                Warnings.sorted(findings),
                List.copyOf(refusals));
    }

    /** The topics that are not restored yet. */
    public List<TopicPlan> pending() {
        return topics.stream()
                .filter(topic -> topic.destination().action() != Destination.Action.DONE)
                .toList();
    }

    /** The approximate size of one replica of the pending topics. */
    public long bytes() {
        return pending().stream().mapToLong(TopicPlan::bytes).sum();
    }
}
