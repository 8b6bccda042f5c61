// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.LagQuery;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends lag queries to the partition leaders, with one request in flight per broker. */
public final class LagQueries {
    /** Time for one round of queries. A scrape needs two. */
    public static final long ROUND_MS = 1_200;

    private static final Logger LOG = LoggerFactory.getLogger(LagQueries.class);

    private final ClusterImage image;
    private final Transport transport;

    /** Reaches a broker's {@link LagReader}. */
    @FunctionalInterface
    public interface Transport {
        /** Must not block. */
        CompletableFuture<ReadLagResponse> send(BrokerImage broker, ReadLagRequest request);
    }

    /** The offsets are -1 for a query of the partition's range only. */
    record Position(PartitionKey key, long offset, long countFromOffset) {
        Position(PartitionKey key) {
            this(key, -1, -1);
        }

        LagQuery toQuery() {
            LagQuery.Builder query = LagQuery.newBuilder()
                    .setTopicId(Uuids.toBytes(key.topicId()))
                    .setPartition(key.partition());
            return (offset < 0 ? query : query.setOffset(offset).setCountFromOffset(countFromOffset)).build();
        }
    }

    LagQueries(ClusterImage image, Transport transport) {
        this.image = image;
        this.transport = transport;
    }

    /** The ranges of the partitions whose leaders respond within one round. It does not block, and the future never fails. */
    public static CompletableFuture<Map<PartitionKey, LagReading>> ranges(
            ClusterImage image, Transport transport, Set<PartitionKey> keys) {
        return new LagQueries(image, transport)
                .start(keys.stream().map(key -> new Position(key)).collect(Collectors.toSet()))
                .thenApply(readings -> readings.entrySet().stream()
                        .collect(Collectors.toMap(each -> each.getKey().key(), Map.Entry::getValue)));
    }

    /** The readings that leaders returned in time. */
    Map<Position, LagReading> read(Set<Position> positions) throws InterruptedException {
        try {
            return start(positions).get();
        } catch (ExecutionException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }

    private CompletableFuture<Map<Position, LagReading>> start(Set<Position> positions) {
        Map<BrokerImage, List<Position>> byLeader = new HashMap<>();
        for (Position position : positions) {
            PartitionImage partition = image.partition(position.key());
            BrokerImage leader = partition == null ? null : image.brokers().get(partition.leader());
            if (leader != null) {
                byLeader.computeIfAbsent(leader, unused -> new ArrayList<>()).add(position);
            }
        }
        Round round = new Round();
        return CompletableFuture.allOf(byLeader.entrySet().stream()
                        .map(entry -> round.send(entry.getKey(), entry.getValue()))
                        .toArray(CompletableFuture[]::new))
                .orTimeout(ROUND_MS, TimeUnit.MILLISECONDS)
                .handle((none, incomplete) -> {
                    if (incomplete != null) {
                        LOG.debug("Some leaders did not respond to a lag query", incomplete);
                    }
                    round.ended = true;
                    return new HashMap<>(round.readings);
                });
    }

    private final class Round {
        private final Map<Position, LagReading> readings = new ConcurrentHashMap<>();
        private volatile boolean ended;

        CompletableFuture<?> send(BrokerImage leader, List<Position> positions) {
            if (ended || positions.isEmpty()) {
                return CompletableFuture.allOf();
            }
            int count = Math.min(positions.size(), LagReader.QUERIES_MAX);
            ReadLagRequest.Builder request = ReadLagRequest.newBuilder();
            positions.subList(0, count).forEach(position -> request.addQueries(position.toQuery()));
            return transport.send(leader, request.build()).thenCompose(response -> {
                for (int i = 0; i < count; i++) {
                    if (response.getReadings(i).hasHighWatermark()) {
                        readings.put(positions.get(i), response.getReadings(i));
                    }
                }
                return send(leader, positions.subList(count, positions.size()));
            });
        }
    }
}
