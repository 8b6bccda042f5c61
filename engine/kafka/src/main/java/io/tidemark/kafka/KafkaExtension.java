// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.BrokerExtension;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.StartupException;
import org.jspecify.annotations.Nullable;

/** Serves Kafka's protocol on the client port and on {@code kafka.listener}, and keeps their addresses in the cluster's metadata. */
public final class KafkaExtension implements BrokerExtension {
    private @Nullable KafkaPort port;
    private @Nullable ListenerAdvertiser advertiser;

    @Override
    public void open(BrokerContext broker) throws StartupException {
        KafkaSettings settings = KafkaSettings.preferred(broker.config());
        if (settings != null) {
            port = KafkaPort.open(broker, settings);
        }
        // Without a listener, this withdraws the addresses of an earlier run.
        advertiser =
                new ListenerAdvertiser(broker.metadata(), broker.identity(), KafkaSettings.advertised(broker.config()));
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
