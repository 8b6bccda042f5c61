// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The extensions on the class path, opened for one broker. */
final class BrokerExtensions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerExtensions.class);

    private final List<BrokerExtension> opened = new ArrayList<>();

    /** Opens every extension and returns their gRPC services. */
    List<BindableService> open(BrokerContext broker) throws StartupException {
        List<BindableService> services = new ArrayList<>();
        for (BrokerExtension extension :
                ServiceLoader.load(BrokerExtension.class, BrokerExtension.class.getClassLoader())) {
            opened.add(extension);
            extension.open(broker);
            services.addAll(extension.services());
        }
        return services;
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            BrokerExtension extension = opened.remove(opened.size() - 1);
            try {
                extension.close();
            } catch (RuntimeException failed) {
                LOG.warn("Failed to close {}", extension.getClass().getName(), failed);
            }
        }
    }
}
