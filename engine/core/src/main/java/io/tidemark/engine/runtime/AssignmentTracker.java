// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.runtime.replica.Assignments;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TierRecord;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Turns metadata changes into assignments of this broker's replicas. It compares entire images by topic id and epochs,
 * so merged changes are safe (guard G5). It does nothing before {@link #activate}: a broker serves no partition until
 * its image contains its current registration.
 */
public final class AssignmentTracker implements ImageListener {
    private final int brokerId;
    private final PartitionDirectory directory;
    private final EngineMetrics metrics;
    private ClusterImage last = ClusterImage.EMPTY;
    private boolean active;
    private @Nullable UUID incarnationId;

    /** Creates an inactive tracker. */
    public AssignmentTracker(int brokerId, PartitionDirectory directory, EngineMetrics metrics) {
        this.brokerId = brokerId;
        this.directory = directory;
        this.metrics = metrics;
    }

    /** Applies the current image and starts following later ones. */
    public synchronized void activate(ClusterImage current) {
        active = true;
        incarnationId = incarnationIn(current);
        apply(current);
    }

    @Override
    public synchronized void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        if (mayServe() && after.index() > last.index() && !hasLostRegistration(after)) {
            apply(after);
        }
    }

    /**
     * False until the image contains this broker's registration: earlier assignments were for another incarnation
     * (G36).
     */
    private boolean mayServe() {
        return active;
    }

    private void apply(ClusterImage after) {
        ClusterImage before = last;
        last = after;
        boolean brokersChanged = !before.brokers().equals(after.brokers())
                || !Demotion.all(before).equals(Demotion.all(after));
        boolean clusterConfigsChanged = !before.clusterConfigs().equals(after.clusterConfigs())
                || before.featureLevel() != after.featureLevel();
        boolean tiersChanged = !before.rows(Tiers.TABLE).equals(after.rows(Tiers.TABLE));
        for (TopicImage topic : after.topics().values()) {
            TopicImage old = before.topics().get(topic.topicId());
            if (brokersChanged
                    || clusterConfigsChanged
                    || (tiersChanged && (Tiers.isEnabled(topic) || Tiers.isUsedBy(before, topic)))
                    || !topic.equals(old)) {
                boolean isNewToAll = brokersChanged
                        || clusterConfigsChanged
                        || old == null
                        || !topic.configs().equals(old.configs());
                applyTopic(before, after, topic, isNewToAll);
            }
        }
        for (TopicImage old : before.topics().values()) {
            if (!after.topics().containsKey(old.topicId())) {
                removeDeleted(old);
            }
        }
    }

    /**
     * This process is about to end. The image may be that of a new quorum with the same cluster id, which lacks every
     * topic, so following it would delete every log.
     */
    private boolean hasLostRegistration(ClusterImage image) {
        return incarnationId != null && !incarnationId.equals(incarnationIn(image));
    }

    private @Nullable UUID incarnationIn(ClusterImage image) {
        BrokerImage registered = image.brokers().get(brokerId);
        return registered == null ? null : registered.incarnationId();
    }

    private void applyTopic(ClusterImage previous, ClusterImage image, TopicImage topic, boolean isNewToAll) {
        TopicImage old = previous.topics().get(topic.topicId());
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            PartitionImage before = old == null || number >= old.partitions().size()
                    ? null
                    : old.partitions().get(number);
            PartitionKey key = new PartitionKey(topic.topicId(), number);
            if (partition.replicas().contains(brokerId)) {
                TierRecord tier = Tiers.of(image, key);
                if (isNewToAll || !partition.equals(before) || !Objects.equals(tier, Tiers.of(previous, key))) {
                    count(image, before, partition);
                    directory.assign(
                            key,
                            topic,
                            Assignments.of(
                                    image,
                                    topic.topicId(),
                                    partition,
                                    before,
                                    Assignments.access(image, topic, number)),
                            tier);
                }
            } else if (before != null && before.replicas().contains(brokerId)) {
                directory.unassign(key, partition.leaderEpoch());
            }
        }
    }

    private void removeDeleted(TopicImage topic) {
        // The topic is in an earlier image and not in a later one, so the metadata log between them holds its deletion.
        // A topic that this incarnation never saw is handled as a stray instead. Partitions that are assigned elsewhere
        // count too: a reassigned replica keeps its files for a while.
        for (int number = 0; number < topic.partitions().size(); number++) {
            directory.delete(new PartitionKey(topic.topicId(), number));
        }
    }

    private static boolean hasDroppedOut(ClusterImage image, PartitionImage partition, int replica) {
        BrokerImage broker = image.brokers().get(replica);
        return !partition.isr().contains(replica)
                && partition.replicas().contains(replica)
                && broker != null
                && !broker.inControlledShutdown();
    }

    private void count(ClusterImage image, @Nullable PartitionImage before, PartitionImage after) {
        if (before == null) {
            return;
        }
        if (after.leaderEpoch() > before.leaderEpoch()) {
            metrics.electionSeen();
        }
        if (after.leader() == brokerId) {
            if (!after.isr().containsAll(before.isr())) {
                metrics.isrShrunk();
                if (before.isr().stream().anyMatch(id -> hasDroppedOut(image, after, id))) {
                    metrics.isrShrunkUnplanned();
                }
            }
            if (!before.isr().containsAll(after.isr())) {
                metrics.isrExpanded();
            }
        }
    }
}
