// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.grpc.BindableService;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.BrokerExtension;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.NodeValues;
import io.tidemark.engine.runtime.tier.TierPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds tiered storage to a broker. Without {@code remote.log.storage.url} it starts nothing. */
public final class TierExtension implements BrokerExtension {
    private @Nullable StoreConnection connection;
    private @Nullable TierService service;

    @Override
    public void open(BrokerContext broker) throws StartupException {
        NodeValues settings = new NodeValues(broker.config().effective());
        String url = settings.get(ConfigKey.TIER.url);
        TierPort port = broker.dataPath().directory().part(TierPort.class);
        if (url.isEmpty()) {
            port.explain(TierService.withoutStore(broker));
        } else {
            connection = new StoreConnection(broker, settings, port);
            connection.start();
        }
        service = new TierService(broker, url, connection);
    }

    @Override
    public List<BindableService> services() {
        return service == null ? List.of() : List.of(service);
    }

    @Override
    public void close() {
        if (service != null) {
            service.close();
        }
        if (connection != null) {
            connection.close();
        }
    }
}
