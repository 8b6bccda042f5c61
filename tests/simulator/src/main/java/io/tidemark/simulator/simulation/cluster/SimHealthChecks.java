// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.health.HealthChecks;
import io.tidemark.engine.health.NetworkLag;
import io.tidemark.engine.health.Progress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The production health checks of a broker, over the simulated disk and network. */
final class SimHealthChecks {
    private SimHealthChecks() {}

    static HealthChecks of(Stage stage, SimBroker broker, List<Progress> workers) {
        // The ratio of the default settings.
        long timeoutMs = stage.config().leaseMs() * 4L / 3;
        SimDisk disk = broker.machine().disk();
        SimThread diskThread = new SimThread(broker, disk::flushMicros, disk::isHung);
        return new HealthChecks(
                broker.node(),
                timeoutMs,
                workers,
                () -> diskThread.submit(() -> {}),
                peer -> probe(stage.network(), broker, peer.brokerId()),
                new NetworkLag(List.of()));
    }

    private static CompletableFuture<Boolean> probe(SimNetwork network, SimBroker from, int peer) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        SimConnection call = new SimConnection(network, from.node(), peer);
        call.onBroken(from, () -> result.complete(false));
        call.toServer(target -> call.toClient(from, () -> {
            call.close();
            result.complete(true);
        }));
        return result;
    }
}
