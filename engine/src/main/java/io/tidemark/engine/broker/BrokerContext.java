// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.engine.transport.EventLoops;
import io.tidemark.metadata.client.MetadataClient;

/** The parts of a broker that a {@link BrokerExtension} works with. */
public record BrokerContext(
        NodeConfig config,
        BrokerIdentity identity,
        MetadataClient metadata,
        DataPath dataPath,
        TopicSettings topicSettings,
        ProducerIds producerIds,
        GroupRequests groups,
        AdminBackend admin,
        EventLoops loops,
        EngineMetrics metrics,
        Clock clock) {}
