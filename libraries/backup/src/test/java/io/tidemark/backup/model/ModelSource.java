// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.model;

import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.v1.Acl;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.Quota;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.UserRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** A cluster in memory. Every change advances its clock by one millisecond. Not thread-safe. */
public final class ModelSource implements BackupSource {
    /** Options under which a backup neither probes the store nor waits for a predecessor. */
    public static final BackupOptions QUICK =
            BackupOptions.defaults().withSingleWriter(true).withTakeOver(true);

    private final String clusterId;
    private final Map<UUID, TopicSettings> topics = new LinkedHashMap<>();
    private final Map<UUID, List<ModelLog>> logs = new HashMap<>();
    private final Map<String, Map<UUID, Long>> reports = new HashMap<>();
    private final List<Retraction> retractions = new ArrayList<>();
    private final Map<UUID, TopicStatus> statuses = new HashMap<>();
    private long recordedFromMs = Long.MAX_VALUE;
    private long nowMs = 1_700_000_000_000L;
    private long startedMs = nowMs;
    private ClusterHistory history = ClusterHistory.getDefaultInstance();
    private boolean unreachable;

    public final List<Acl> acls = new ArrayList<>();
    public final List<UserRecord> users = new ArrayList<>();
    public final List<Quota> quotas = new ArrayList<>();

    /** The deletions that the cluster has a record of. */
    public final List<TopicLifetime> deletions = new ArrayList<>();

    public ModelSource(String clusterId) {
        this.clusterId = clusterId;
    }

    /** Creates a topic, or changes the one of this name. Returns its partition 0. */
    public ModelLog define(String name, int partitions, Map<String, String> configs) {
        advance(1);
        UUID id = find(name).orElse(new UUID(1, nowMs));
        topics.put(
                id,
                new TopicSettings(
                        name, partitions, 3, configs, Map.of(), null, null, null, null, null, null, null, null));
        List<ModelLog> all = logs.computeIfAbsent(id, unused -> new ArrayList<>());
        while (all.size() < partitions) {
            all.add(new ModelLog(this));
        }
        return all.get(0);
    }

    /** Leaves the only offset gap of a topic that has one partition and no configs. */
    public void failOver(String name, long resumeOffset) {
        ModelLog log = logs(name).get(0);
        List<Long> ends = List.of(log.endOffset());
        var gaps = List.of(new TopicSettings.SkippedRanges(1, ends, ends, List.of(resumeOffset), null));
        topics.put(
                find(name).orElseThrow(),
                new TopicSettings(name, 1, 3, Map.of(), Map.of(), null, null, null, null, null, null, null, gaps));
        log.skipTo(resumeOffset);
    }

    public void delete(String name) {
        advance(1);
        topics.remove(find(name).orElseThrow());
    }

    public List<ModelLog> logs(String name) {
        return Objects.requireNonNull(logs.get(find(name).orElseThrow()));
    }

    public long advance(long durationMs) {
        nowMs += durationMs;
        return nowMs;
    }

    public void restart() {
        startedMs = advance(2);
    }

    /** Starts the whole cluster, whose metadata ends at a time, and has lost every earlier position if {@code isRollback}. */
    public void beginTerm(long previousMs, boolean isRollback) {
        restart();
        ControllerTerm term = ControllerTerm.newBuilder()
                .setPreviousMs(previousMs)
                .setStartedMs(advance(1))
                .build();
        ClusterHistory.Builder next = history.toBuilder().addRestarts(term);
        next.getPositionBuilder().setTermId(nowMs).setTermStartedMs(nowMs);
        history = (isRollback ? next.setRollback(term) : next).build();
    }

    @Override
    public ClusterHistory history(HistoryPosition since) {
        ClusterHistory.Builder later = history.toBuilder().clearRestarts();
        history.getRestartsList().stream()
                .filter(term -> term.getStartedMs() > since.getTermStartedMs())
                .forEach(later::addRestarts);
        boolean isLost = since.getTermStartedMs() > 0
                && since.getTermStartedMs() < history.getRollback().getStartedMs();
        return (isLost ? later : later.clearRollback()).build();
    }

    /** Returns the action that takes the cluster's record of backups back to its present state. */
    public Runnable saveReports() {
        Map<String, Map<UUID, Long>> saved = new HashMap<>();
        reports.forEach((location, times) -> saved.put(location, new HashMap<>(times)));
        return () -> {
            reports.clear();
            reports.putAll(saved);
        };
    }

    /** Gives a topic the status of a restored copy of another. */
    public void setOrigin(String name, String origin) {
        statuses.put(
                find(name).orElseThrow(),
                TopicStatus.newBuilder()
                        .addOrigins(TopicOrigin.newBuilder()
                                .setTopicId(TopicIds.bytes(find(origin).orElseThrow())))
                        .build());
    }

    /** From now on, the cluster records when topics are created. */
    public void recordCreations() {
        recordedFromMs = nowMs + 1;
    }

    @Override
    public TopicLifetimes lifetimes(long sinceMs) {
        TopicLifetimes.Builder lifetimes = TopicLifetimes.newBuilder().addAllTopics(deletions);
        topics.forEach((id, topic) -> {
            long createdMs = id.getLeastSignificantBits();
            if (createdMs >= Math.max(sinceMs, recordedFromMs)) {
                lifetimes
                        .addTopicsBuilder()
                        .setTopicId(TopicIds.bytes(id))
                        .addNames(topic.name())
                        .setCreatedMs(createdMs);
            }
        });
        return lifetimes.build();
    }

    @Override
    public Optional<TopicDescription> description(UUID topicId) {
        return Optional.ofNullable(logs.get(topicId)).map(all -> TopicDescription.newBuilder()
                .setStatus(statuses.getOrDefault(topicId, TopicStatus.getDefaultInstance()))
                .addAllPartitions(all.stream().map(ModelLog::leadership).toList())
                .build());
    }

    ReadSession session(int leaderEpoch) {
        return new ReadSession("", leaderEpoch, startedMs);
    }

    public void setUnreachable(boolean down) {
        unreachable = down;
    }

    public BackupProgress backUp(ObjectStore store) {
        return backUp(store, QUICK);
    }

    public BackupProgress backUp(ObjectStore store, BackupOptions options) {
        try (Backup backup = Backup.create(this, store, options)) {
            return backup.runOnce();
        }
    }

    /** Hides the first record of every topic. */
    public void retract() {
        topics().keySet()
                .forEach(topicId -> retractions.add(Retraction.newBuilder()
                        .setId("first")
                        .setTopicId(TopicIds.bytes(topicId))
                        .setVersion(1)
                        .setTimeMs(nowMs())
                        .addSpans(RetractedSpan.newBuilder().setEndOffset(1))
                        .build()));
    }

    @Override
    public List<Retraction> retractions() {
        return List.copyOf(retractions);
    }

    @Override
    public Optional<List<Acl>> acls() {
        return Optional.of(List.copyOf(acls));
    }

    @Override
    public Optional<List<UserRecord>> users() {
        return Optional.of(List.copyOf(users));
    }

    @Override
    public Optional<List<Quota>> quotas() {
        return Optional.of(List.copyOf(quotas));
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public Map<UUID, TopicSettings> topics() {
        requireReachable();
        return new LinkedHashMap<>(topics);
    }

    @Override
    public Map<BackupSource.Position, Read> read(List<BackupSource.Position> positions, int maxBytes) {
        requireReachable();
        return positions.stream()
                .collect(Collectors.toMap(
                        position -> position,
                        position -> topics.containsKey(position.topicId())
                                ? logs(position.topic())
                                        .get(position.partition())
                                        .read(position)
                                : new Unavailable("the topic does not exist")));
    }

    @Override
    public void report(String location, Map<UUID, Long> restorableUntilMs) {
        requireReachable();
        reports.computeIfAbsent(location, unused -> new HashMap<>()).putAll(restorableUntilMs);
    }

    @Override
    public Map<UUID, Long> reported(String location) {
        return Map.copyOf(reports.getOrDefault(location, Map.of()));
    }

    private Optional<UUID> find(String name) {
        return topics.entrySet().stream()
                .filter(topic -> topic.getValue().name().equals(name))
                .map(Map.Entry::getKey)
                .findAny();
    }

    private void requireReachable() {
        if (unreachable) {
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "connection reset", Outcome.NOT_WRITTEN);
        }
    }
}
