// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.SetListeners;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.BrokerListenersRecord;
import io.tidemark.v1.ErrorCode;

/** Stores the listener addresses of a broker's current registration. */
final class ListenerRegistration {
    private static final int LISTENERS_MAX = 16;
    private static final int NAME_MAX_CHARS = 255;

    private ListenerRegistration() {}

    static Decision decide(ClusterDraft cluster, SetListeners command) {
        if (Incarnations.current(cluster, command.broker()) == null) {
            return Incarnations.refuse(cluster, command.broker());
        }
        int brokerId = command.broker().brokerId();
        if (command.listeners().size() > LISTENERS_MAX
                || !command.listeners().entrySet().stream()
                        .allMatch(entry -> isValid(entry.getKey(), entry.getValue()))) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "broker " + brokerId + " may advertise at most " + LISTENERS_MAX
                            + " listeners, each with a name, a host and a port from 1 to 65535");
        }
        if (command.listeners().isEmpty()) {
            cluster.remove(BrokerListeners.TABLE, brokerId);
        } else {
            cluster.put(
                    BrokerListeners.TABLE,
                    BrokerListenersRecord.newBuilder()
                            .setBrokerId(brokerId)
                            .addAllListeners(BrokerListeners.toWire(command.listeners()))
                            .build());
        }
        return cluster.done();
    }

    private static boolean isValid(String name, Endpoint address) {
        return isName(name) && isName(address.host()) && address.port() >= 1 && address.port() <= 65_535;
    }

    private static boolean isName(String text) {
        return !text.isBlank() && text.length() <= NAME_MAX_CHARS;
    }
}
