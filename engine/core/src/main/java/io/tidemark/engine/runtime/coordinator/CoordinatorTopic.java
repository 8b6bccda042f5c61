// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.control.ReplicaGrowth;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a coordinators' topic, and adds replicas to it as brokers join, up to its configured replication factor. Each
 * broker reassigns the partitions that it leads. Only {@link #create} is thread-safe.
 */
public final class CoordinatorTopic {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);
    private static final String MIN_ISR = "min.insync.replicas";
    private static final long CHECK_INTERVAL_MS = 250;
    private static final long SUBMIT_TIMEOUT_MS = 10_000;

    private final String name;
    private final AtomicBoolean isCreating = new AtomicBoolean();
    private final MetadataClient metadata;
    private final int brokerId;
    private final int replicationFactor;
    private long nextCheckMs = Long.MIN_VALUE;
    /** The index of the last image that needed no step. */
    private long settledIndex = -1;

    private volatile boolean inFlight;

    public CoordinatorTopic(String name, MetadataClient metadata, int brokerId, int replicationFactor) {
        this.name = name;
        this.metadata = metadata;
        this.brokerId = brokerId;
        this.replicationFactor = replicationFactor;
    }

    /** Asks the controller to create the topic, unless it exists. */
    public void create(Function<ClusterImage, ClusterCommand.CreateTopic> command) {
        ClusterImage image = metadata.image();
        // A starting node has no metadata yet, and would size the topic for a single broker.
        if (!image.brokers().containsKey(brokerId)
                || image.topic(name) != null
                || !isCreating.compareAndSet(false, true)) {
            return;
        }
        ClusterCommand.CreateTopic creation = command.apply(image);
        LOG.info(
                "Creating topic {} with {} partitions of {} replicas",
                name,
                creation.partitionCount(),
                creation.replicationFactor());
        metadata.submit(creation, SUBMIT_TIMEOUT_MS).whenComplete((answer, failure) -> {
            isCreating.set(false);
            if (answer == null || !answer.isOk()) {
                LOG.info("Failed to create topic {}: {}", name, answer == null ? failure : answer.message());
            }
        });
    }

    /** Submits the next step, if there is one. A step that fails is planned again by a later call. */
    public void tick(long nowMs) {
        if (inFlight || nowMs < nextCheckMs) {
            return;
        }
        nextCheckMs = nowMs + CHECK_INTERVAL_MS;
        ClusterImage image = metadata.image();
        ClusterCommand step = nextStep(image);
        if (step == null) {
            settledIndex = image.index();
        } else {
            inFlight = true;
            metadata.submit(step, SUBMIT_TIMEOUT_MS).whenComplete((answer, failure) -> {
                inFlight = false;
                if (answer != null && answer.isOk()) {
                    LOG.info("Growing {} towards its replication factor of {}", name, replicationFactor);
                }
            });
        }
    }

    /** When {@link #tick} next has work, unless the image changes. */
    public long nextTickMs() {
        return metadata.image().index() == settledIndex ? Long.MAX_VALUE : nextCheckMs;
    }

    private @Nullable ClusterCommand nextStep(ClusterImage image) {
        TopicImage topic = image.topic(name);
        if (topic == null) {
            return null;
        }
        List<ReplicaChange> changes = ReplicaGrowth.moves(image, topic, replicationFactor).stream()
                .filter(move ->
                        topic.partitions().get(move.partition().partition()).leader() == brokerId)
                .toList();
        if (changes.isEmpty()) {
            return null;
        }
        return hasSingleReplicaMinimum(topic)
                ? new ClusterCommand.AlterConfigs(List.of(new ConfigChange(topic.topicId(), MIN_ISR, null)))
                : new ClusterCommand.ReassignPartitions(changes);
    }

    /** A stored offsets topic that was created on a single broker can have min.insync.replicas=1 as its own config. */
    private static boolean hasSingleReplicaMinimum(TopicImage topic) {
        return "1".equals(topic.configs().get(MIN_ISR))
                && topic.partitions().stream().allMatch(each -> each.replicas().size() == 1);
    }
}
