// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.StartingBrokers;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An {@link AdminBackend} that allows every caller.
 *
 * @param metadata access to the controller, and the latest image
 * @param progress signals when the image has reached an index
 * @param starting signals when brokers that have just registered may lead
 * @param identity this incarnation of the broker
 * @param clusterId cluster id
 * @param partitionCount partitions of a topic that asks for none
 * @param replicationFactor replicas of a topic that asks for none, if there are enough brokers
 * @param minInsyncReplicas min.insync.replicas of a topic that asks for none
 * @param maxMessageBytes largest batch unless a topic overrides it, bytes
 * @param snapshot takes a snapshot of this broker's state; may block briefly
 */
public record AdminParts(
        MetadataClient metadata,
        ImageProgress progress,
        StartingBrokers starting,
        BrokerIdentity identity,
        String clusterId,
        int partitionCount,
        int replicationFactor,
        int minInsyncReplicas,
        int maxMessageBytes,
        Supplier<BrokerSnapshot> snapshot) {

    AdminBackend toBackend() {
        Map<String, String> nodeConfigs = Map.of(
                TopicConfigs.MIN_IN_SYNC_REPLICAS.name(),
                Integer.toString(minInsyncReplicas),
                TopicConfigs.MAX_MESSAGE_BYTES.name(),
                Integer.toString(maxMessageBytes));
        return new AdminBackend(
                metadata,
                progress,
                starting,
                identity,
                clusterId,
                partitionCount,
                replicationFactor,
                nodeConfigs,
                snapshot,
                Authorizer.ALLOW_ALL);
    }
}
