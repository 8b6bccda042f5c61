// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.LogRange;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.monitor.GroupSamples;
import io.tidemark.engine.monitor.LagQueries;
import io.tidemark.engine.monitor.LagReader;
import io.tidemark.engine.monitor.ShareSamples;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.ReplicaSamples;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.engine.request.share.ShareSample;
import io.tidemark.engine.runtime.ReplicaSurvey;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.transport.LagClient;
import io.tidemark.engine.transport.LagService;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Connects the replica and consumer lag metrics, and the expiry of offsets that follows the lag, to a broker. The collecting methods block while the broker is stalled. */
final class BrokerSamples implements AutoCloseable {
    private final int brokerId;
    private final int detailLimit;
    private final int replicaLimit;
    private final MetadataClient metadata;
    private final GroupHost groups;
    private final LogStore store;
    private final ReplicaSurvey survey;
    private final LagReader reader;
    private final LagReader forClients;
    private final LagClient peers;
    private final ShareRequests shares;

    BrokerSamples(BrokerContext broker, GroupHost groups, LogStore store) {
        this.store = store;
        this.groups = groups;
        brokerId = broker.config().nodeId();
        detailLimit = broker.config().metricsDetailLimit();
        replicaLimit = broker.config().metricsReplicaLimit();
        metadata = broker.metadata();
        survey = new ReplicaSurvey(broker.dataPath().directory(), broker.clock());
        reader = new LagReader(survey, broker.dataPath().authorizer(), broker.clock());
        forClients = LagReader.forClients(survey, broker.dataPath().authorizer(), broker.clock(), metadata::image);
        peers = new LagClient(broker.loops());
        shares = broker.groups().part(ShareRequests.class);
        broker.groups().provide(LagQueries.Transport.class, this::send);
        broker.groups().provide(GroupHost.class, groups);
        if (broker.config().values().get(ConfigKey.OFFSETS_RETENTION_KEEP_UNREAD)) {
            groups.keepUnreadOffsets(this::ranges);
        }
    }

    private CompletableFuture<Map<PartitionKey, LogRange>> ranges(Set<PartitionKey> keys) {
        return LagQueries.ranges(metadata.image(), this::send, keys).thenApply(readings -> {
            Map<PartitionKey, LogRange> ranges = new HashMap<>();
            readings.forEach((key, reading) ->
                    ranges.put(key, new LogRange(reading.getLogStartOffset(), reading.getHighWatermark())));
            return ranges;
        });
    }

    LagService service() {
        return new LagService(reader, forClients);
    }

    Samples replicas() throws InterruptedException, ExecutionException {
        // A deleted topic keeps its logs during its grace period, and a new topic may have its name.
        List<ReplicaSamples.Replica> live = survey.replicas().stream()
                .filter(replica -> metadata.image().isLive(replica.snapshot().topicId()))
                .toList();
        long unopened = survey.unopened().stream()
                .filter(key -> metadata.image().isLive(key.topicId()))
                .count();
        Samples samples = ReplicaSamples.of(live, (int) unopened, replicaLimit);
        samples.add(Metric.ARRIVAL_AHEAD_SECONDS, survey.arrivalAheadMs() / 1e3);
        samples.add(Metric.JOURNAL_BYPASSED, store.isJournalBypassed());
        return samples;
    }

    Samples groups() throws InterruptedException, ExecutionException {
        List<Group> all = groups.committed().get().stream()
                .flatMap(each -> each.byId().values().stream())
                .toList();
        Samples samples = GroupSamples.of(all, metadata.image(), this::send, detailLimit);
        List<ShareSample> loaded = shares.samples().get();
        samples.addAll(ShareSamples.of(loaded, shares.sessionCount(), metadata.image(), detailLimit));
        samples.addAll(ShareSamples.ofLosses(
                loaded,
                shares.deadLetterProblems(group -> true, topic -> true).get(),
                shares.unprocessed().get(),
                detailLimit));
        return samples;
    }

    private CompletableFuture<ReadLagResponse> send(BrokerImage leader, ReadLagRequest request) {
        return leader.brokerId() == brokerId ? reader.read(RequestContext.LOCAL, request) : peers.send(leader, request);
    }

    @Override
    public void close() {
        peers.close();
        reader.close();
        forClients.close();
    }
}
