// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.BrokerExtension;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs the Kafka listener if {@code kafka.listener} is set, and keeps its address in the cluster's metadata. */
public final class KafkaExtension implements BrokerExtension {
    private @Nullable KafkaPort port;
    private @Nullable ListenerAdvertiser advertiser;

    @Override
    public void open(BrokerContext broker) throws StartupException {
        KafkaSettings settings = KafkaSettings.of(broker.config());
        SortedMap<String, Endpoint> listeners = new TreeMap<>();
        if (settings != null) {
            port = KafkaPort.bind(broker, settings);
            listeners.put(BrokerListeners.KAFKA, settings.advertisedListener());
        }
        // Without a listener, this withdraws the address of an earlier run.
        advertiser = new ListenerAdvertiser(broker.metadata(), broker.identity(), listeners);
        broker.metadata().addListener(advertiser);
    }

    @Override
    public void close() {
        if (advertiser != null) {
            advertiser.close();
        }
        if (port != null) {
            port.close();
        }
    }
}
