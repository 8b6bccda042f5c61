// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.RouteRefresher;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AdminClientConfig;

/** Fetches committed batches from Kafka without decoding their records. */
final class KafkaBatches implements BatchSource {
    private final KafkaNetwork network;
    private final RouteRefresher refresher;
    private final DroppedTiers tiers;

    KafkaBatches(AdminClientConfig config, List<NodeAddress> bootstrap, String clusterId) {
        network = new KafkaNetwork(config);
        tiers = new DroppedTiers(network);
        refresher = new RouteRefresher(new KafkaRoutes(network, bootstrap, clusterId)::lookUp);
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        return refresher.routes().leaderId(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        SourceRoutes routes = refresher.routesFor(fetch);
        List<SourceRoutes.Leader> leaders = routes.leaders(fetch);
        if (leaders.isEmpty()) {
            done.accept(refresher.observe(routes.explain(fetch)));
        } else {
            var unused = new KafkaFetch(network, fetch, leaders)
                    .start()
                    .thenApply(refresher::observe)
                    .thenCompose(reads -> tiers.explain(leaders.get(0), fetch, reads))
                    .thenAccept(done);
        }
    }

    @Override
    public void close() {
        refresher.close();
        network.close();
    }
}
