// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.admin.DeadLetterTopicCreation;
import io.tidemark.engine.request.share.MetadataBarrier;
import io.tidemark.engine.request.share.ShareParts;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.coordinator.CoordinatorThread;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.transport.TransactionPeerClient;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Connects share groups to a broker's partitions, group coordinators and peers. */
final class BrokerShares {
    private final TransactionPeerClient peers;
    private final ShareRequests requests;

    BrokerShares(BrokerContext context, GroupHost groups) {
        ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-shares"));
        DataPath path = context.dataPath();
        Ledger ledger = Ledger.ofJvm();
        peers = new TransactionPeerClient(context.loops(), thread);
        requests = new ShareRequests(new ShareParts(
                ConfigKey.SHARES.settings(context.config().values()),
                context.config().nodeId(),
                new CoordinatorThread(thread, context.clock()::monotonicMs),
                context.clock(),
                path,
                groups,
                new ProduceRequests(path, context.topicSettings(), context.producerIds(), context.clock()),
                context.topicSettings(),
                peers,
                new MetadataBarrier(context.metadata()),
                new DeadLetterTopicCreation(context.admin(), KafkaSettings.defaultReplicationFactor(context.config())),
                ledger.account(Budget.SHARE, ledger.ceiling(Budget.SHARE))));
        context.groups().provide(ShareRequests.class, requests);
        groups.useGroupDefaults(ConfigKey.GROUP_CONFIGS.values(context.config().values()));
        requests.start();
    }

    ShareRequests requests() {
        return requests;
    }

    void stop() throws InterruptedException {
        requests.stop();
        peers.close();
    }
}
