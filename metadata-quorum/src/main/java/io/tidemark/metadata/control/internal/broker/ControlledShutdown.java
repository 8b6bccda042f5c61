// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.internal.broker;

import io.tidemark.metadata.command.ClusterCommand.BeginShutdown;
import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.control.internal.draft.ClusterDraft;
import io.tidemark.metadata.control.internal.draft.Incarnations;
import io.tidemark.metadata.control.internal.election.IsrDeparture;
import io.tidemark.metadata.image.BrokerImage;
import java.util.List;

/** Begins a broker's controlled shutdown: it stops leading and leaves the in-sync replicas before it ends. */
public final class ControlledShutdown {
    private ControlledShutdown() {}

    public static Decision decide(ClusterDraft cluster, BeginShutdown command) {
        BrokerImage broker = Incarnations.current(cluster, command.broker());
        if (broker == null) {
            return Incarnations.refuse(cluster, command.broker());
        }
        if (!broker.inControlledShutdown()) {
            cluster.put(broker.shuttingDown());
            IsrDeparture.leaveAll(cluster, List.of(broker.brokerId()));
        }
        return cluster.done();
    }
}
