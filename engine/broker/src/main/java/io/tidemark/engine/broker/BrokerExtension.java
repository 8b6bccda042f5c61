// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.grpc.BindableService;
import java.util.List;

/**
 * A part of a broker that is implemented outside the engine, such as the mirror or the Kafka listener. Each broker loads its own
 * instances with {@link java.util.ServiceLoader}.
 */
public interface BrokerExtension {
    /** Starts the extension. The broker may have no metadata yet, and has not recovered its logs. */
    void open(BrokerContext broker) throws StartupException;

    /** Services to add to the node's gRPC port. They run on network threads and must not block. */
    default List<BindableService> services() {
        return List.of();
    }

    /** Stops the extension, after leadership has moved and before the logs close. Also called if {@link #open} failed. */
    void close();
}
