// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;

/**
 * A broker's heartbeat as the controller sees it.
 *
 * @param broker the broker and its epoch
 * @param appliedIndex metadata index that it has applied
 * @param wantUnfence true when it asks to be unfenced
 * @param wantShutdown true when it wants to shut down gracefully
 * @param health the results of its health checks
 */
public record BrokerHeartbeat(
        BrokerLife broker, long appliedIndex, boolean wantUnfence, boolean wantShutdown, HealthReport health) {}
