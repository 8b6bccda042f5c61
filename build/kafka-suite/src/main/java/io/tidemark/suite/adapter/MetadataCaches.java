// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.MetadataVersion;

/** Serves each call of a broker's metadata cache from one that was just filled with the Tidemark broker's responses. */
final class MetadataCaches {
    /** The names of the client listener in Kafka's two harnesses. */
    private static final List<String> LISTENERS = List.of("PLAINTEXT", "EXTERNAL");

    private final RemoteCluster cluster;
    private final Broker broker;

    MetadataCaches(RemoteCluster cluster, Broker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    KRaftMetadataCache live() throws ReflectiveOperationException {
        return Stubs.of(KRaftMetadataCache.class, (method, arguments) -> {
            KRaftMetadataCache current = new KRaftMetadataCache(broker.id(), () -> KRaftVersion.KRAFT_VERSION_0);
            current.setImage(image(method.getName().matches("(?i).*(config|image).*")));
            try {
                return method.invoke(current, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        });
    }

    private MetadataImage image(boolean withConfigs) throws IOException {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new FeatureLevelRecord()
                .setName(MetadataVersion.FEATURE_NAME)
                .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));
        MetadataResponseData metadata = broker.cachedMetadata();
        metadata.brokers().forEach(peer -> delta.replay(registration(peer)));
        for (MetadataResponseTopic topic : metadata.topics()) {
            delta.replay(new TopicRecord().setName(topic.name()).setTopicId(topic.topicId()));
            for (MetadataResponsePartition partition : topic.partitions()) {
                delta.replay(partition(topic, partition));
            }
            if (withConfigs) {
                broker.overridesOf(topic.name())
                        .forEach((name, value) -> delta.replay(new ConfigRecord()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic.name())
                                .setName(name)
                                .setValue(value)));
            }
        }
        return delta.apply(MetadataProvenance.EMPTY);
    }

    private static RegisterBrokerRecord registration(MetadataResponseBroker peer) {
        RegisterBrokerRecord registration = new RegisterBrokerRecord()
                .setBrokerId(peer.nodeId())
                .setIncarnationId(Uuid.randomUuid())
                .setRack(peer.rack())
                .setFenced(false);
        LISTENERS.forEach(name -> registration
                .endPoints()
                .add(new RegisterBrokerRecord.BrokerEndpoint()
                        .setName(name)
                        .setHost(peer.host())
                        .setPort(peer.port())));
        return registration;
    }

    /** Without eligible leader replicas, Kafka keeps the last in-sync replica in the ISR instead of moving it to them. */
    private PartitionRecord partition(MetadataResponseTopic topic, MetadataResponsePartition partition)
            throws IOException {
        List<Integer> isr = partition.isrNodes().isEmpty() && cluster.hidesElr()
                ? broker.eligibleLeaderReplicas(topic.name(), partition.partitionIndex())
                : partition.isrNodes();
        return new PartitionRecord()
                .setTopicId(topic.topicId())
                .setPartitionId(partition.partitionIndex())
                .setLeader(partition.leaderId())
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicas(partition.replicaNodes())
                .setIsr(isr)
                .setDirectories(Collections.nCopies(partition.replicaNodes().size(), DirectoryId.MIGRATING));
    }
}
