// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.SetListeners;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Submits this broker's listener addresses until the metadata holds them. Thread-safe. */
final class ListenerAdvertiser implements ImageListener {
    private static final long TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 500;

    private final MetadataClient metadata;
    private final BrokerIdentity identity;
    private final SortedMap<String, Endpoint> listeners;
    private final AtomicBoolean submitting = new AtomicBoolean();
    private volatile boolean closed;

    ListenerAdvertiser(MetadataClient metadata, BrokerIdentity identity, SortedMap<String, Endpoint> listeners) {
        this.metadata = metadata;
        this.identity = identity;
        this.listeners = listeners;
    }

    /** The registration of this process; null until the image has it. */
    static @Nullable BrokerImage registration(ClusterImage image, BrokerIdentity identity) {
        BrokerImage broker = image.brokers().get(identity.brokerId());
        return broker != null && broker.incarnationId().equals(identity.incarnationId()) ? broker : null;
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        reconcile(after);
    }

    private void reconcile(ClusterImage image) {
        BrokerImage self = registration(image, identity);
        if (closed || self == null || listeners.equals(BrokerListeners.of(image, self.brokerId()))) {
            return;
        }
        if (!submitting.getAndSet(true)) {
            metadata.submit(
                            new SetListeners(new BrokerLife(self.brokerId(), self.brokerEpoch()), listeners),
                            TIMEOUT_MS)
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                submitting.set(false);
                                reconcile(metadata.image());
                            },
                            CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS, Runnable::run));
        }
    }

    void close() {
        closed = true;
    }
}
