// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.ImportRequests;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.ReplicaRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.v1.ErrorCode;

/** The production request layer of a simulated broker. */
public record SimRequests(
        ProduceRequests produce,
        FetchRequests fetch,
        OffsetRequests offsets,
        ReplicaRequests replicas,
        ImportRequests imports,
        DataPath path,
        TopicSettings topics) {
    /** So little direct memory that a follower's share is one full fetch, and further ones queue. */
    private static final MemoryLimits LIMITS = new MemoryLimits(96L << 20, 32L * SimBroker.FETCH_BYTES);

    static SimRequests of(
            PartitionDirectory directory,
            MetadataClient metadata,
            TopicSettings topics,
            EngineMetrics metrics,
            Clock clock) {
        DataPath path = new DataPath(
                directory,
                metadata::image,
                Authorizer.ALLOW_ALL,
                NodeMemory.of(LIMITS),
                metrics,
                Runnable::run,
                ClientQuotas.none());
        return new SimRequests(
                new ProduceRequests(path, topics, new ProducerIds(metadata), clock),
                new FetchRequests(path),
                new OffsetRequests(path),
                new ReplicaRequests(path),
                new ImportRequests(path),
                path,
                topics);
    }

    public static RequestContext from(int node) {
        return new RequestContext(Principal.ANONYMOUS, "simulated", "node" + node, "");
    }

    /** The error as coverage counters name it. */
    public static String nameOf(ErrorCode error) {
        return error.name().substring("ERROR_CODE_".length());
    }
}
