// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.engine.runtime.internal.tier.TierPort;
import io.tidemark.engine.runtime.internal.tier.TierSetup;
import io.tidemark.engine.tier.internal.Heartbeat;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.engine.tier.internal.TierStore;
import java.nio.file.Path;
import java.util.Map;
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

    private static final class IdlePort implements TierPort {
        @Override
        public void attach(TierStore store, long deleteDelayMs) {}

        @Override
        public void explain(String reason) {}

        @Override
        public void detach() {}

        @Override
        public long readBytes() {
            return 0;
        }

        @Override
        public long uploadBytes() {
            return 0;
        }
    }
}
