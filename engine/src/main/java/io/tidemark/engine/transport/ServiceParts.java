// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.metadata.image.ClusterImage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the services of a node share.
 *
 * @param directory routes requests to partitions
 * @param image the latest image
 * @param metrics the node's metrics
 * @param decoding runs slow work, such as decompressing records
 * @param inboundBudgetBytes bytes of unanswered writes that the node may hold
 */
public record ServiceParts(
        PartitionDirectory directory,
        Supplier<ClusterImage> image,
        EngineMetrics metrics,
        Executor decoding,
        long inboundBudgetBytes) {
    /** These parts with new budgets and no access control. */
    DataPath dataPath() {
        return new DataPath(
                directory,
                image,
                Authorizer.ALLOW_ALL,
                NodeMemory.of(MemoryLimits.ofJvm(), inboundBudgetBytes),
                metrics,
                decoding);
    }
}
