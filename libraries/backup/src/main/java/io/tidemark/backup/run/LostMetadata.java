// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.AclHistory;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.Quota;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a loss from being recorded as a deletion, which a restore would repeat and a prune make final. Absence from a listing shows a
 * deletion only if the cluster still has the position at which the backup last saw it. One that was formatted again under the same id,
 * or has started from older data, does not.
 *
 * @param access the repository's ACLs, users and quotas
 */
record LostMetadata(BackupSource source, BackupOptions options, AclHistory access) {
    /** Fails if the cluster may have lost something that the repository has. Otherwise returns what has happened since a position. */
    ClusterHistory requireNone(Author.@Nullable Position known, Catalog catalog, Set<UUID> listed) {
        HistoryPosition.Builder since = HistoryPosition.newBuilder();
        if (known != null) {
            since.setTermId(known.termId())
                    .setTermStartedMs(known.termStartedMs())
                    .setIndex(known.index());
        }
        ClusterHistory history = source.history(since.build());
        List<TopicHistory> existing = catalog.topics().stream()
                .filter(topic -> !topic.latest().deleted())
                .toList();
        boolean sharesNoTopic = existing.stream().noneMatch(topic -> listed.contains(topic.id()));
        // Nobody can delete the topic of group offsets.
        if (sharesNoTopic && existing.stream().map(TopicHistory::name).anyMatch(TopicSettings.GROUP_OFFSETS::equals)) {
            throw refusal("all of the repository's topics", "");
        }
        if (options.acceptsRollback) {
            return history;
        }
        boolean isLost = history.hasRollback()
                || (known == null && history.hasPosition() && sharesNoTopic && forgetsAll(existing, catalog));
        if (!isLost && (known == null || reaches(history.getPosition(), known))) {
            return history;
        }
        String missing = missing(existing);
        if (missing.isEmpty()) {
            return history;
        }
        if (isLost) {
            throw refusal(missing, " To give them up instead, run the backup once with --allow-rollback.");
        }
        throw new TidemarkException(
                ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE,
                "the cluster's metadata is older than the backup's, and lacks " + missing
                        + "; unless a node is only lagging, restore from this repository and back up to a new location",
                Outcome.NOT_WRITTEN);
    }

    private static boolean reaches(HistoryPosition now, Author.Position known) {
        return now.getTermId() == known.termId()
                ? now.getIndex() >= known.index()
                : now.getTermStartedMs() > known.termStartedMs();
    }

    /** For a repository without a position: the cluster has recorded every deletion since the last listing, but none of these. */
    private boolean forgetsAll(List<TopicHistory> existing, Catalog catalog) {
        TopicLifetimes lifetimes = source.lifetimes(0);
        return !existing.isEmpty()
                && Math.max(lifetimes.getForgottenUntilMs(), lifetimes.getUnrecordedUntilMs()) <= catalog.listedMs()
                && unknownTopics(existing).size() == existing.size();
    }

    /** Asks again, because the caller's listing may be from before the loss. */
    private String missing(List<TopicHistory> existing) {
        List<String> parts = new ArrayList<>();
        List<String> topics = unknownTopics(existing);
        if (!topics.isEmpty()) {
            parts.add("topics (" + Names.brief(topics) + ")");
        }
        count("ACLs", access.at(Long.MAX_VALUE).map(AclSnapshot::acls), source::acls, acl -> acl)
                .ifPresent(parts::add);
        if (options.includesUsers) {
            count("users", access.usersAt(Long.MAX_VALUE), source::users, UserRecord::getName)
                    .ifPresent(parts::add);
        }
        if (options.includesQuotas) {
            count("quotas", access.quotasAt(Long.MAX_VALUE), source::quotas, LostMetadata::subject)
                    .ifPresent(parts::add);
        }
        return String.join(", ", parts);
    }

    /** The names of those that the cluster neither has nor remembers. */
    private List<String> unknownTopics(List<TopicHistory> existing) {
        Set<UUID> known = new HashSet<>(source.topics().keySet());
        source.lifetimes(0).getTopicsList().forEach(topic -> known.add(TopicIds.of(topic.getTopicId())));
        return existing.stream()
                .filter(topic -> !known.contains(topic.id()))
                .map(TopicHistory::name)
                .toList();
    }

    private static <T> Optional<String> count(
            String kind, Optional<List<T>> saved, Supplier<Optional<List<T>>> current, Function<T, Object> key) {
        Set<Object> missing = new HashSet<>();
        saved.ifPresent(rows -> rows.forEach(row -> missing.add(key.apply(row))));
        if (!missing.isEmpty()) {
            current.get().ifPresent(rows -> rows.forEach(row -> missing.remove(key.apply(row))));
        }
        return missing.isEmpty() ? Optional.empty() : Optional.of(kind + " (" + missing.size() + ")");
    }

    private static Quota subject(Quota quota) {
        return quota.toBuilder()
                .clearProducerByteRate()
                .clearConsumerByteRate()
                .clearRequestPercentage()
                .build();
    }

    private static BackupException refusal(String missing, String alternative) {
        return new BackupException(
                BackupException.Kind.WRONG_CLUSTER,
                "The cluster was created again under the same id, or has started from older data, and has lost "
                        + missing
                        + ". The repository still has them. Restore from it, and back up to a new location; for installed"
                        + " bundles, run 'tidemark cluster init NAME --repo NEW' and install them again."
                        + alternative);
    }
}
