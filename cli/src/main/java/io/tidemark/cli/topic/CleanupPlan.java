// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.offset.LogRanges;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.metadata.control.ForgottenUnits;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.wire.OffsetGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the records that a change of configs, or the end of a hold, would expose to retention or compaction. */
public final class CleanupPlan {
    /** A record that would expire within this time counts as deleted by the change. */
    private static final long SOON_MS = 60_000;
    /** Retention counts a record with a timestamp this far ahead from its arrival, which a client cannot look up. */
    private static final long FUTURE_MS = 3_600_000;

    private static final int LISTED_MAX = 20;

    private final Session session;
    private final ClientConfig config;
    private final Admin admin;
    private final List<String> steps = new ArrayList<>();

    private record Change(TopicDescription topic, CleanupRules before, CleanupRules after) {}

    public CleanupPlan(Session session, ClientConfig config, Admin admin) {
        this.session = session;
        this.config = config;
        this.admin = admin;
    }

    /**
     * Whether to change the configs of a topic, or with an empty name the cluster's defaults.
     *
     * @throws CommandException if that would delete records, and the user has not consented
     */
    public boolean allowsConfigs(ConsentOptions consent, String topic, Map<String, String> set, List<String> remove) {
        Map<String, String> valid = validRules(set);
        planForgottenUnits(set);
        List<String> removed =
                remove.stream().filter(CleanupRules.CONFIGS::contains).toList();
        if (!consent.isConfirmed() && !(valid.isEmpty() && removed.isEmpty())) {
            if (topic.isEmpty()) {
                planDefaults(valid, removed);
            } else {
                planTopic(topic, valid, removed);
            }
        }
        return decide(consent, "change the configs");
    }

    /** As {@link #allowsConfigs}, for a new topic. */
    boolean allowsCreation(ConsentOptions consent, String topic, Map<String, String> configs) {
        planForgottenUnits(configs);
        return decide(consent, "create topic " + topic);
    }

    /** The broker reports the invalid ones. */
    private static Map<String, String> validRules(Map<String, String> configs) {
        Map<String, String> valid = new HashMap<>(configs);
        valid.entrySet()
                .removeIf(entry -> !CleanupRules.CONFIGS.contains(entry.getKey())
                        || !TopicConfigs.problems(Map.ofEntries(entry)).isEmpty());
        return TopicConfigs.canonical(valid);
    }

    /** As {@link #allowsConfigs}, for the end of a hold. A compacted topic is meant to be compacted. */
    boolean allowsRelease(ConsentOptions consent, TopicDescription topic) {
        if (!consent.isConfirmed() && topic.getStatus().getCleanupHeld()) {
            CleanupRules rules = CleanupRules.of(values(admin.describeConfigs(topic.getName())));
            survey(List.of(new Change(topic, rules.withoutRetention(), rules)));
        }
        return decide(consent, "resume retention and compaction");
    }

    private boolean decide(ConsentOptions consent, String harmless) {
        if (!steps.isEmpty()) {
            return consent.isGiven(session.terminal(), Names.some(steps, LISTED_MAX));
        }
        return !consent.isDryRun() || consent.isGiven(session.terminal(), harmless);
    }

    private void planTopic(String name, Map<String, String> set, List<String> removed) {
        Map<String, String> configs = values(admin.describeConfigs(name));
        CleanupRules before = CleanupRules.of(configs);
        if (!removed.isEmpty()) {
            Map<String, String> defaults = values(admin.describeConfigs(""));
            removed.forEach(key -> configs.compute(key, (unused, own) -> defaults.get(key)));
        }
        configs.putAll(set);
        CleanupRules after = CleanupRules.of(configs);
        if (after.deletesMoreThan(before)) {
            surveyChanges(List.of(new Change(admin.describeTopics(List.of(name)).get(0), before, after)));
        }
    }

    private void planDefaults(Map<String, String> set, List<String> removed) {
        List<ConfigEntry> entries = admin.describeConfigs("");
        entries.stream()
                .filter(entry -> removed.contains(entry.getName()))
                .filter(entry -> entry.getSource() == ConfigSource.CONFIG_SOURCE_CLUSTER)
                .forEach(entry -> steps.add("replace " + entry.getName() + "=" + entry.getValue()
                        + " with the brokers' own setting, which may delete records"));
        Map<String, String> defaults = values(entries);
        surveyChanges(admin.describeTopics(List.of()).stream()
                .map(topic -> new Change(
                        topic,
                        rules(defaults, Map.of(), topic.getConfigsMap()),
                        rules(defaults, set, topic.getConfigsMap())))
                .toList());
    }

    private void planForgottenUnits(Map<String, String> set) {
        set.forEach((name, typed) -> ForgottenUnits.effect(name, typed).ifPresent(steps::add));
    }

    /** The release of a hold asks about retention, but cannot know that compaction is new. */
    private void surveyChanges(List<Change> changes) {
        survey(changes.stream()
                .map(change -> change.topic.getStatus().getCleanupHeld()
                        ? new Change(change.topic, change.before.withoutRetention(), change.after.withoutRetention())
                        : change)
                .toList());
    }

    private void survey(List<Change> changes) {
        List<Change> tighter = changes.stream()
                .filter(change -> change.after.deletesMoreThan(change.before))
                .toList();
        if (tighter.isEmpty()) {
            return;
        }
        try (Consumer consumer =
                session.clients().consumer(config.with(ClientKeys.ISOLATION_LEVEL.name(), "read_uncommitted"))) {
            Map<TopicPartition, ReplicaDescription> logs = logs(tighter.stream()
                    .filter(change -> change.after.keepsFewerBytesThan(change.before))
                    .map(Change::topic)
                    .toList());
            tighter.forEach(change -> survey(change, consumer, logs));
        } catch (TidemarkException e) {
            steps.add("delete records that cannot be counted (" + e.getMessage() + ")");
        }
    }

    private Map<TopicPartition, ReplicaDescription> logs(List<TopicDescription> topics) {
        return topics.isEmpty()
                ? Map.of()
                : LeaderLogs.query(admin, admin.describeCluster().getBrokersList(), topics, session.terminal());
    }

    private void survey(Change change, Consumer consumer, Map<TopicPartition, ReplicaDescription> logs) {
        String name = change.topic.getName();
        if (change.topic.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            steps.add("delete records of " + name + " that cannot be counted without Describe on the topic");
            return;
        }
        List<TopicPartition> all = change.topic.getPartitionsList().stream()
                .map(partition -> new TopicPartition(name, partition.getPartition()))
                .toList();
        LogRanges ranges = LogRanges.of(consumer, all);
        List<TopicPartition> used = all.stream()
                .filter(each -> records(change.topic, each, ranges.start(each), ranges.end(each)) > 0)
                .toList();
        CleanupRules after = change.after;
        if (after.expiresSoonerThan(change.before)) {
            long count = used.stream()
                    .mapToLong(each -> records(
                            change.topic,
                            each,
                            ranges.start(each),
                            keptFrom(consumer, each, after).orElse(ranges.end(each))))
                    .sum();
            if (count > 0) {
                steps.add(
                        "delete up to " + count + " record(s) of " + name + " after " + duration(after.retentionMs()));
            }
        }
        if (after.keepsFewerBytesThan(change.before)
                && used.stream().anyMatch(each -> bytes(logs.get(each)) > after.retentionBytes())) {
            steps.add("delete the oldest records of " + name + " beyond " + BackupText.size(after.retentionBytes())
                    + " in a partition");
        }
        if (after.compactsMoreThan(change.before) && !used.isEmpty()) {
            steps.add("let compaction delete more records of " + name + ", down to the last of each key");
        }
    }

    /** The most records that a range of offsets can have. */
    private static long records(TopicDescription topic, TopicPartition partition, long from, long to) {
        return to - from - OffsetGaps.count(topic.getStatus(), partition.partition(), from, to);
    }

    /** The first record that is known to outlast the change. Retention never deletes beyond such a record. */
    private static Optional<Long> keptFrom(Consumer consumer, TopicPartition partition, CleanupRules rules) {
        long nowMs = System.currentTimeMillis();
        return consumer.offsetForTime(partition, Math.max(0, nowMs + SOON_MS - rules.retentionMs()))
                .filter(kept ->
                        !consumer.offsetForTime(partition, nowMs + FUTURE_MS).equals(Optional.of(kept)));
    }

    private static long bytes(@Nullable ReplicaDescription log) {
        if (log == null) {
            return Long.MAX_VALUE;
        }
        return log.hasTier()
                ? log.getTier().getRow().getContent().getSizeBytes()
                        + log.getTier().getBacklogBytes()
                : log.getSizeBytes();
    }

    private static CleanupRules rules(Map<String, String> defaults, Map<String, String> set, Map<String, String> own) {
        Map<String, String> configs = new HashMap<>(defaults);
        configs.putAll(set);
        configs.putAll(own);
        return CleanupRules.of(configs);
    }

    private static Map<String, String> values(List<ConfigEntry> entries) {
        return entries.stream()
                .collect(Collectors.toMap(
                        ConfigEntry::getName, ConfigEntry::getValue, (first, last) -> last, HashMap::new));
    }

    private static String duration(long ms) {
        return Duration.ofMillis(ms).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
