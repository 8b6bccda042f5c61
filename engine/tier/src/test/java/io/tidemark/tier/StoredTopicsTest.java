// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierFormat;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.tier.TierMetrics.RequestKind;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import io.tidemark.v1.TierTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredTopicsTest {
    @Test
    void theRequestsOfAListingDoNotGrowWithTheObjects(@TempDir Path directory)
            throws IOException, TierException, InterruptedException {
        List<RequestKind> requests = new CopyOnWriteArrayList<>();
        DirectoryStore objects = new DirectoryStore(directory);
        objects.createIfAbsent(MarkedStore.MARKERS + "t", new byte[1]);
        MarkedStore store = new MarkedStore(new CountedStore(objects, requests::add), "t");
        String committed = root(store, prefix(1, 2), 1, "orders");
        new Head(store, prefix(1, 2))
                .publish(TierContent.newBuilder().setRootKey(committed).build(), null, List.of());
        root(store, prefix(1, 2), 2, "uncommitted");
        root(store, prefix(2, 0), 1, "headless");
        Files.createDirectories(directory.resolve(prefix(3, 0)));
        requests.clear();
        List<TierTopic> few = new StoredTopics(store).list();
        int count = requests.size();

        for (int i = 0; i < 2_000; i++) {
            Files.createFile(directory.resolve(new TierKey(prefix(1, 2), TierKey.Kind.DATA, 1, i, i).toString()));
        }
        requests.clear();

        assertThat(new StoredTopics(store).list())
                .isEqualTo(few)
                .extracting(TierTopic::getName, TierTopic::getPartitionCount)
                .containsExactly(tuple("orders", 3), tuple("headless", 1));
        assertThat(requests).hasSize(count);
    }

    private static String prefix(int topic, int partition) {
        return TierKey.prefix("t", new PartitionKey(new UUID(0, topic), partition));
    }

    private static String root(TierStore store, String prefix, long version, String topic) throws TierException {
        String key = new TierKey(prefix, TierKey.Kind.ROOT, version, 1, 1).toString();
        store.put(key, TierFormat.encode(TierRoot.newBuilder().setTopic(topic).build()));
        return key;
    }
}
