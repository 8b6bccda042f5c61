// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.engine.runtime.tier.TierPort;
import io.tidemark.engine.runtime.tier.TierSetup;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.TierDeletionFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeteredStoreTest {
    @Test
    void aHeartbeatDoesNotQueueBehindThrottledUploads(@TempDir Path directory) throws TierException {
        RateLimit uploads = new RateLimit(1_000, () -> 0);
        try (ObjectStore objects = StoreLocation.open(directory.toString(), Map.of())) {
            objects.createIfAbsent(MarkedStore.MARKERS + "t", new byte[1]);
            TierStore store = new MeteredStore(
                    new MarkedStore(objects, "t"),
                    uploads,
                    new RateLimit(Long.MAX_VALUE, () -> 0),
                    new TierMetrics(new SimpleMeterRegistry(), new IdlePort(), new TierSetup.Sizes(1, 1, 1, 1)));

            store.put(new TierKey("t/topic/0/", TierKey.Kind.DATA, 1, 1, 1).toString(), new byte[2_000]);
            store.replace(Heartbeat.key("t"), new byte[50]);
        }

        assertThat(uploads.reserve(0)).as("the queue has only the data object").isEqualTo(1_000);
    }

    @Test
    void everyPageAndEveryCheckOfTheMarkerIsCounted() throws TierException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        TierMetrics metrics = new TierMetrics(registry, new IdlePort(), new TierSetup.Sizes(1, 1, 1, 1));
        MemoryStore objects = new MemoryStore();
        objects.createIfAbsent(MarkedStore.MARKERS + "t", new byte[1]);
        for (int i = 0; i < ObjectStore.PAGE_MAX; i++) {
            objects.createIfAbsent("t/" + i, new byte[1]);
        }
        TierStore store = new MarkedStore(new CountedStore(objects, metrics::requested), "t");

        store.put("t/last", new byte[1]);
        store.get("t/last");
        store.list("t/", key -> {});
        store.delete("t/last");

        assertThat(Stream.of("put", "get", "list", "delete").map(kind -> registry.getMeters().stream()
                        .filter(meter -> kind.equals(meter.getId().getTag("kind")))
                        .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                        .sum()))
                .containsExactly(1.0, 3.0, 2.0, 1.0);
    }

    private static final class IdlePort implements TierPort {
        @Override
        public void attach(TierStore store, long deleteDelayMs, long paceMs) {}

        @Override
        public void explain(String reason) {}

        @Override
        public void detach() {}

        @Override
        public List<TierDeletionFailure> deletionFailures() {
            return List.of();
        }

        @Override
        public long readBytes() {
            return 0;
        }

        @Override
        public long uploadBytes() {
            return 0;
        }

        @Override
        public List<RemovedTierReplica> removedReplicas() {
            return List.of();
        }
    }
}
