// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.disk.DurableFiles;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.CorruptReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the logs that a start has found to lack records, each in an empty file named {@code
 * TOPIC_ID.PARTITION.LEADER_EPOCH.END_OFFSET}. The file is deleted when the replica is back in sync. If an unclean election comes
 * first, the loss is final and is reported until an operator deletes the file. Thread-safe; the methods block on the disk.
 */
public final class LostRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LostRecords.class);
    private static final Pattern NAME = Pattern.compile(
            "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\\.(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,18})");

    private final Path directory;
    private final int brokerId;
    private final Map<Path, Loss> losses = new ConcurrentSkipListMap<>();

    /** @param leaderEpoch the partition's epoch when the loss was found */
    private record Loss(PartitionKey key, int leaderEpoch, long endOffset) {
        boolean isFinal(ClusterImage image) {
            PartitionImage partition = image.partition(key);
            return partition != null && partition.lastUncleanLeaderEpoch() > leaderEpoch;
        }
    }

    public LostRecords(Path dataDirectory, int brokerId) {
        this.directory = dataDirectory.resolve("lost-records").toAbsolutePath();
        this.brokerId = brokerId;
    }

    /** Records where logs end that lack records, and loads the earlier losses. Call before the broker registers. */
    public void start(Map<PartitionKey, Long> endOffsets, ClusterImage image) {
        try {
            for (Map.Entry<PartitionKey, Long> end : endOffsets.entrySet()) {
                PartitionKey key = end.getKey();
                PartitionImage partition = image.partition(key);
                if (partition != null) {
                    Files.createDirectories(directory);
                    String name = key.topicId() + "." + key.partition() + "." + partition.leaderEpoch() + ".";
                    DurableFiles.replace(directory.resolve(name + end.getValue()), "");
                    DurableFiles.forceDirectory(Objects.requireNonNull(directory.getParent()));
                }
            }
        } catch (IOException failed) {
            LOG.error("Failed to record that the logs of {} lack records: {}", endOffsets.keySet(), failed.toString());
        }
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(this::load);
            } catch (IOException failed) {
                LOG.error("Failed to read {}: {}", directory, failed.toString());
            }
        }
    }

    private void load(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
            PartitionKey key = new PartitionKey(UUID.fromString(name.group(1)), Integer.parseInt(name.group(2)));
            losses.put(file, new Loss(key, Integer.parseInt(name.group(3)), Long.parseLong(name.group(4))));
        }
    }

    /** The files of the losses that no longer matter; {@link #delete} them. Does not block. Needs an image with the registration. */
    public List<Path> takeSettled(ClusterImage image) {
        List<Path> settled = losses.entrySet().stream()
                .filter(entry -> isSettled(entry.getValue(), image))
                .map(Map.Entry::getKey)
                .toList();
        settled.forEach(losses::remove);
        return settled;
    }

    private boolean isSettled(Loss loss, ClusterImage image) {
        PartitionImage partition = image.partition(loss.key);
        return partition == null
                || (!loss.isFinal(image)
                        && (partition.isr().contains(brokerId)
                                || !partition.replicas().contains(brokerId)));
    }

    public static void delete(Path file) {
        try {
            DurableFiles.delete(file);
        } catch (IOException failed) {
            LOG.warn("Failed to delete {}: {}", file, failed.toString());
        }
    }

    /** The final losses that nobody has acknowledged. */
    public List<CorruptReplica> unacknowledged(ClusterImage image) {
        losses.keySet().removeIf(Files::notExists);
        return losses.entrySet().stream()
                .filter(entry -> entry.getValue().isFinal(image))
                .map(entry -> describe(entry.getKey(), entry.getValue(), image))
                .toList();
    }

    private static CorruptReplica describe(Path file, Loss loss, ClusterImage image) {
        TopicImage topic = Objects.requireNonNull(image.topics().get(loss.key.topicId()));
        return CorruptReplica.newBuilder()
                .setTopic(topic.name())
                .setPartition(loss.key.partition())
                .setProblem("a start found its log incomplete and ending at offset " + loss.endOffset
                        + ", and no replica that was known to be complete could take over")
                .setLossFile(file.toString())
                .build();
    }
}
