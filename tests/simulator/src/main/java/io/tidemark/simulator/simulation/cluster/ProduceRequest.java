// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;

/** A client's produce request to a leader. */
public record ProduceRequest(
        String topic, PartitionKey key, ByteBuffer batch, int acks, int leaderEpoch, int timeoutMs) {}
