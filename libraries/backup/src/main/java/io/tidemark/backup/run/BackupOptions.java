// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.client.admin.DrillTopics;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of a backup. Each {@code with} method returns a changed copy. */
public final class BackupOptions {
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);

    List<Pattern> topics = List.of();

    @Nullable
    String passphrase;

    ChunkCompression compression = ChunkCompression.ZSTD;
    long bytesPerSecond;
    long intervalMs = 5_000;
    long timeoutMs = 60_000;
    long transactionWaitMs;
    boolean takeOver;
    boolean singleWriter;
    boolean create = true;
    boolean startsAgain;
    boolean acceptsRollback;
    boolean acceptsHiddenGroups;
    boolean includesUsers;
    boolean includesQuotas;
    BackupListener listener = new BackupListener() {};

    private BackupOptions() {}

    /** All topics, zstd, no encryption and no rate limit. */
    public static BackupOptions defaults() {
        return new BackupOptions();
    }

    /** Only topics whose whole name matches; null for all. Group offsets are always included. */
    public BackupOptions withTopics(@Nullable Pattern pattern) {
        return withAnyTopicOf(pattern == null ? List.of() : List.of(pattern));
    }

    /** Only topics that match any of these patterns, or all if there is none. One without a match is an omission. */
    public BackupOptions withAnyTopicOf(List<Pattern> patterns) {
        return copy(copy -> copy.topics = List.copyOf(patterns));
    }

    /** Whether it is intended that the credentials may not read group offsets or configs. By default it is an omission. */
    public BackupOptions withHiddenGroups(boolean accepted) {
        return copy(copy -> copy.acceptsHiddenGroups = accepted);
    }

    /** Whether to back up the password verifiers of all users but the administrators. That needs a passphrase. */
    public BackupOptions withUsers(boolean included) {
        return copy(copy -> copy.includesUsers = included);
    }

    /** Whether to back up the quotas. */
    public BackupOptions withQuotas(boolean included) {
        return copy(copy -> copy.includesQuotas = included);
    }

    /** Encrypts a new repository, or opens an encrypted one; null for no encryption. */
    public BackupOptions withPassphrase(@Nullable String secret) {
        return copy(copy -> copy.passphrase = secret);
    }

    public BackupOptions withCompression(ChunkCompression codec) {
        return copy(copy -> copy.compression = codec);
    }

    /** Limits the bytes per second that are read from the cluster; 0 for no limit. */
    public BackupOptions withRateLimit(long limit) {
        require(limit >= 0, "the rate limit must not be negative");
        return copy(copy -> copy.bytesPerSecond = limit);
    }

    /** How often to commit. The default is 5 seconds. */
    public BackupOptions withInterval(Duration interval) {
        require(
                interval.compareTo(INTERVAL_MAX) <= 0 && interval.toMillis() >= 1,
                "the interval must be between 1ms and 1h");
        return copy(copy -> copy.intervalMs = interval.toMillis());
    }

    /** After this long without progress, a single backup fails and a continuous one warns. The default is one minute. */
    public BackupOptions withTimeout(Duration timeout) {
        require(timeout.toMillis() >= 1, "the timeout must be at least 1ms");
        return copy(copy -> copy.timeoutMs = timeout.toMillis());
    }

    /** How long a single backup may wait for open transactions before its timeout begins. By default it begins at once. */
    public BackupOptions withTransactionWait(Duration wait) {
        require(!wait.isNegative(), "the wait for transactions must not be negative");
        return copy(copy -> copy.transactionWaitMs = wait.toMillis());
    }

    /** Whether to fence a backup that is still running, instead of refusing to start. */
    public BackupOptions withTakeOver(boolean fence) {
        return copy(copy -> copy.takeOver = fence);
    }

    /** Whether to create the repository without testing that the store enforces conditional writes. */
    public BackupOptions withSingleWriter(boolean trusted) {
        return copy(copy -> copy.singleWriter = trusted);
    }

    /** Whether to create a repository in an empty location, as by default, instead of failing. */
    public BackupOptions withCreate(boolean ifEmpty) {
        return copy(copy -> copy.create = ifEmpty);
    }

    /** Whether to create a repository in an empty location that the cluster was backed up to before, instead of failing. */
    public BackupOptions withStartAgain(boolean ifEmptied) {
        return copy(copy -> copy.startsAgain = ifEmptied);
    }

    /** Whether to record as deleted the topics, users, ACLs and quotas that the cluster has lost with its metadata, instead of failing. */
    public BackupOptions withRollback(boolean accepted) {
        return copy(copy -> copy.acceptsRollback = accepted);
    }

    public BackupOptions withListener(BackupListener receiver) {
        return copy(copy -> copy.listener = receiver);
    }

    boolean selects(String topic) {
        return topics.isEmpty()
                || topics.stream().anyMatch(pattern -> pattern.matcher(topic).matches());
    }

    /** Whether it selects a topic whose records a restore can bring back. Group offsets are useless without one. */
    boolean selectsRecords(String topic) {
        return selects(topic) && !topic.equals(TopicSettings.GROUP_OFFSETS) && !DrillTopics.isDrillTopic(topic);
    }

    private BackupOptions copy(Consumer<BackupOptions> change) {
        BackupOptions copy = new BackupOptions();
        copy.topics = topics;
        copy.passphrase = passphrase;
        copy.compression = compression;
        copy.bytesPerSecond = bytesPerSecond;
        copy.intervalMs = intervalMs;
        copy.timeoutMs = timeoutMs;
        copy.transactionWaitMs = transactionWaitMs;
        copy.takeOver = takeOver;
        copy.singleWriter = singleWriter;
        copy.create = create;
        copy.startsAgain = startsAgain;
        copy.acceptsRollback = acceptsRollback;
        copy.acceptsHiddenGroups = acceptsHiddenGroups;
        copy.includesUsers = includesUsers;
        copy.includesQuotas = includesQuotas;
        copy.listener = listener;
        change.accept(copy);
        return copy;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
