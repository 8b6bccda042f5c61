// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.BrokerListenersRecord;
import io.tidemark.v1.NamedListener;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The advertised addresses of a broker's listeners other than gRPC. They outlast a restart, until the broker changes them. */
public final class BrokerListeners {
    /** The name of the listener that speaks only Kafka's protocol. */
    public static final String KAFKA = "kafka";

    /** The name under which a broker advertises that its client port speaks Kafka's protocol too. */
    public static final String CLIENT_PORT = "client-port";

    /** The brokers that have such listeners, by id. */
    public static final Table<Integer, BrokerListenersRecord> TABLE = Table.of(
                    "broker_listeners", BrokerListenersRecord.parser(), BrokerListenersRecord::getBrokerId)
            .ownedByBroker(BrokerListenersRecord::getBrokerId);

    private BrokerListeners() {}

    /** A broker's addresses by listener name. */
    public static SortedMap<String, Endpoint> of(ClusterImage image, int brokerId) {
        BrokerListenersRecord row = image.rows(TABLE).get(brokerId);
        return fromWire(row == null ? List.of() : row.getListenersList());
    }

    /** Decodes the protobuf field. */
    public static SortedMap<String, Endpoint> fromWire(List<NamedListener> listeners) {
        SortedMap<String, Endpoint> byName = new TreeMap<>();
        listeners.forEach(
                listener -> byName.put(listener.getName(), new Endpoint(listener.getHost(), listener.getPort())));
        return byName;
    }

    /** Encodes the protobuf field. */
    public static List<NamedListener> toWire(SortedMap<String, Endpoint> listeners) {
        return listeners.entrySet().stream()
                .map(entry -> NamedListener.newBuilder()
                        .setName(entry.getKey())
                        .setHost(entry.getValue().host())
                        .setPort(entry.getValue().port())
                        .build())
                .toList();
    }
}
