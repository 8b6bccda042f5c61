// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ReplicaSize;
import java.util.Comparator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the broker's disk use to the controller while the balancer is active. Has its own thread, since a disk can hang. */
final class DiskReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReporter.class);
    private static final long TICK_MS = 500;
    private static final int TICKS_PER_REPORT = 10;
    private static final long TIMEOUT_MS = 2_000;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-disk-report"));
    private final BrokerIdentity identity;
    private final MetadataClient metadata;
    private final Supplier<BrokerSnapshot> snapshot;
    private int ticksLeft;
    private int reportedTo = -1;

    DiskReporter(BrokerIdentity identity, MetadataClient metadata, Supplier<BrokerSnapshot> snapshot) {
        this.identity = identity;
        this.metadata = metadata;
        this.snapshot = snapshot;
    }

    void start() {
        Future<?> unused = thread.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        int controllerId = metadata.controllerId();
        boolean isDue = --ticksLeft <= 0 || controllerId != reportedTo;
        if (!isDue || identity.brokerEpoch() < 0 || !BalancerCommands.isActive(metadata.image())) {
            return;
        }
        ticksLeft = 0;
        try {
            if (metadata.submit(report(), TIMEOUT_MS)
                    .toCompletableFuture()
                    .get()
                    .isOk()) {
                ticksLeft = TICKS_PER_REPORT;
                reportedTo = controllerId;
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException failed) {
            LOG.warn("Failed to report the disk use to the controller; retrying: {}", failed.toString());
        }
    }

    private ClusterCommand report() {
        BrokerSnapshot now = snapshot.get();
        DiskReport.Builder report = DiskReport.newBuilder()
                .setBrokerId(identity.brokerId())
                .setBrokerEpoch(identity.brokerEpoch())
                .setUsedBytes(now.diskTotalBytes() - now.diskUsableBytes())
                .setTotalBytes(now.diskTotalBytes());
        now.partitions().stream()
                .sorted(Comparator.comparingLong(PartitionSnapshot::sizeBytes).reversed())
                .limit(BalancerCommands.ReportDisk.REPLICAS_MAX)
                .forEach(replica -> report.addReplicas(ReplicaSize.newBuilder()
                        .setTopicId(Uuids.toBytes(replica.topicId()))
                        .setPartition(replica.partition())
                        .setSizeBytes(replica.sizeBytes())));
        return new BalancerCommands.ReportDisk(report.build());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
