// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.BrokerListenersRecord;
import io.tidemark.v1.NamedListener;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The addresses that a broker advertises besides that of its registration. Named listeners are in upper case, and so differ from
 * the constants here. The addresses outlast a restart, until the broker changes them.
 */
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

    /**
     * A node's address on a named listener, for responses that must list every node. One that lacks the listener gets a host
     * name that never resolves (RFC 6761), so that tools report it as unreachable instead of overlooking it.
     */
    public static Endpoint orUnreachable(ClusterImage image, int nodeId, String listener) {
        return of(image, nodeId)
                .getOrDefault(listener, new Endpoint("node-" + nodeId + ".lacks-this-listener.invalid", 1));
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
