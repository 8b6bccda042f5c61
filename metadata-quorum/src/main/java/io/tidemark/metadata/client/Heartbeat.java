// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.client;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.control.HealthReport;

/**
 * A broker's heartbeat.
 *
 * @param broker the broker and its epoch
 * @param appliedIndex metadata index that it has applied
 * @param wantUnfence true when it asks to be unfenced
 * @param wantShutdown true when it wants to shut down gracefully
 * @param health the results of its health checks
 */
public record Heartbeat(
        BrokerLife broker, long appliedIndex, boolean wantUnfence, boolean wantShutdown, HealthReport health) {}
