// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.internal.TierClient;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.tier.internal.Head;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.metadata.command.internal.tier.TierCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.MountTierRequest;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Points read-only topics at the committed roots of other topics. It writes nothing to the store. */
final class Mounts {
    private static final Logger LOG = LoggerFactory.getLogger(Mounts.class);

    /** Keeps a command within one entry of the metadata log. */
    private static final int PARTITIONS_PER_COMMAND = 128;

    private final BrokerContext broker;
    private final MarkedStore store;

    Mounts(BrokerContext broker, MarkedStore store) {
        this.broker = broker;
        this.store = store;
    }

    void mount(MountTierRequest request) throws TierException, InterruptedException {
        TopicImage topic = Commands.topic(broker, request.getTopicId());
        // An adoption resets the local logs, so the topic must be one that was made for it.
        if (!topic.status().getOwner().equals(TierClient.MOUNT_OWNER)) {
            throw new Commands.Refused(
                    "topic " + topic.name() + " was not created with the owner " + TierClient.MOUNT_OWNER);
        }
        if (!store.tierIds().contains(request.getSourceTierId())) {
            throw new Commands.Refused("the store has no tier with this id; see 'tidemark tier list'");
        }
        List<AdoptedPartition> changed = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            TierRecord row = Tiers.row(
                    broker.metadata().image().rows(Tiers.TABLE), new PartitionKey(topic.topicId(), partition));
            String prefix = TierKey.prefix(
                    request.getSourceTierId(), new PartitionKey(Uuids.of(request.getSourceTopicId()), partition));
            if (row.getMounted() ? !row.getAdoptedPrefixesList().contains(prefix) : row.getLooseEndOffset() > 0) {
                throw new Commands.Refused("topic " + topic.name() + " has other records; use a new topic");
            }
            next(row, prefix).ifPresent(changed::add);
        }
        adopt(request.getTopicId(), changed);
    }

    /** Follows the sources of the mounted partitions that this broker leads. Only a row, never a status, names a source. */
    void refresh() throws InterruptedException {
        ClusterImage image = broker.metadata().image();
        Map<ByteString, List<TierRecord>> led = image.rows(Tiers.TABLE).values().stream()
                .filter(row -> row.getMounted() && row.getAdoptedPrefixesCount() > 0 && leads(image, Tiers.key(row)))
                .collect(Collectors.groupingBy(TierRecord::getTopicId));
        for (Map.Entry<ByteString, List<TierRecord>> topic : led.entrySet()) {
            List<AdoptedPartition> changed = new ArrayList<>();
            try {
                try {
                    for (TierRecord row : topic.getValue()) {
                        next(row, row.getAdoptedPrefixes(0)).ifPresent(changed::add);
                    }
                } finally {
                    adopt(topic.getKey(), changed);
                }
            } catch (TierException | Commands.Refused e) {
                LOG.warn("Failed to refresh the mounted topic {}: {}", Uuids.of(topic.getKey()), e.getMessage());
            }
        }
    }

    private boolean leads(ClusterImage image, PartitionKey key) {
        PartitionImage partition = image.partition(key);
        return partition != null && partition.leader() == broker.config().nodeId();
    }

    /** Empty if the row is current. A source without a head has committed nothing, or has deleted everything. */
    private Optional<AdoptedPartition> next(TierRecord row, String prefix) throws TierException {
        TierContent current = row.getContent();
        TierContent content = new Head(store, prefix).read();
        if (content == null) {
            boolean hasRoot = !current.getRootKey().isEmpty() && store.find(current.getRootKey()) != null;
            content = hasRoot ? current : Tiers.emptyAt(current.getEndOffset());
        }
        // A failback lowers the source's end. Offsets that readers have seen are never taken back.
        if (content.getEndOffset() < current.getEndOffset()
                || (row.getMounted()
                        && Tiers.from(content, current.getStartOffset()).equals(current))) {
            return Optional.empty();
        }
        return Optional.of(AdoptedPartition.newBuilder()
                .setPartition(row.getPartition())
                .setContent(content)
                .addPrefixes(prefix)
                .build());
    }

    private void adopt(ByteString topicId, List<AdoptedPartition> partitions) throws InterruptedException {
        for (int from = 0; from < partitions.size(); from += PARTITIONS_PER_COMMAND) {
            AdoptTier adoption = AdoptTier.newBuilder()
                    .setTopicId(topicId)
                    .setMount(true)
                    .addAllPartitions(
                            partitions.subList(from, Math.min(partitions.size(), from + PARTITIONS_PER_COMMAND)))
                    .build();
            Commands.submit(broker, new TierCommands.Adopt(adoption));
        }
    }
}
