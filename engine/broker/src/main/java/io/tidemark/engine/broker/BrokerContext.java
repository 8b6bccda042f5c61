// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.engine.transport.EventLoops;
import io.tidemark.metadata.client.MetadataClient;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
        Clock clock,
        @Nullable TransactionRequests transactions) {

    /** The operations on transactions, which every context of a broker has. */
    @Override
    public TransactionRequests transactions() {
        return Objects.requireNonNull(transactions, "this context has no transactions");
    }
}
