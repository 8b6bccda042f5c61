// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.health.DiskProbe;
import io.tidemark.engine.health.HealthChecks;
import io.tidemark.engine.health.NetworkLag;
import io.tidemark.engine.health.Progress;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.transport.EventLoops;
import io.tidemark.engine.transport.PeerProbeClient;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a broker's {@link HealthChecks} to the real disk and network, and reports its demotion. Thread-safe. */
final class BrokerHealth implements ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHealth.class);

    /** With the checks disabled, a broker without a lease still probes its peers. */
    private static final long PROBE_TIMEOUT_MS = 4_000;

    private final int brokerId;
    private final DiskProbe disk;
    private final PeerProbeClient peers;
    private final HealthChecks checks;

    BrokerHealth(NodeConfig config, Path dataDirectory, List<Progress> workers, EventLoops loops, LogStore store) {
        long timeoutMs = config.number(ConfigKey.BROKER_STALL_TIMEOUT_MS);
        brokerId = config.nodeId();
        disk = new DiskProbe(dataDirectory, new NamedThreads("tidemark-disk-probe"));
        peers = new PeerProbeClient(timeoutMs == 0 ? PROBE_TIMEOUT_MS : 2 * timeoutMs, loops.dialer());
        checks = new HealthChecks(
                brokerId, timeoutMs, workers, () -> probeDisk(store), peers, new NetworkLag(loops.listenerThreads()));
    }

    private Future<?> probeDisk(LogStore store) {
        return disk.start(() -> checks.onDiskSpace(store.isFullForCoordinators()));
    }

    HealthChecks checks() {
        return checks;
    }

    HealthGrade storage() {
        return checks.storage();
    }

    /**
     * The broker's gray failure in one line; empty if it has none. A broker on probation works, so it is ready. So is a full one,
     * which must stay reachable for the commands that free its space.
     */
    String problem(ClusterImage image) {
        Demotion demotion = Demotion.of(image, brokerId);
        if (demotion != null && demotion.isFailing() && demotion.state() != Demotion.State.DISK_FULL) {
            return "broker " + brokerId + " is demoted: " + demotion.state().description();
        }
        return storage() == HealthGrade.FAILED
                ? "broker " + brokerId + " is unhealthy: " + Demotion.State.STALLED.description()
                : "";
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        Demotion demotion = Demotion.of(after, brokerId);
        if (Objects.equals(demotion, Demotion.of(before, brokerId))) {
            return;
        }
        if (demotion == null) {
            LOG.info("Broker {} is no longer demoted", brokerId);
        } else {
            LOG.warn("Broker {} is demoted: {}", brokerId, demotion.state().description());
        }
    }

    void stop() throws InterruptedException {
        peers.close();
        disk.stop();
    }
}
