// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaCall;

/**
 * Recognizes admin clients by their ids. An operator's tool must not follow a switch, because a deletion that was meant for the old
 * source would then reach the live topic. So only the admin clients that are known to belong to an application do.
 */
final class AdminClients {
    private AdminClients() {}

    /** Whether it has the default id of Java's admin client, as Kafka's tools do. */
    static boolean isUnnamed(KafkaCall call) {
        return call.context().clientId().startsWith("adminclient-");
    }

    /** Whether it is named like the admin clients of Kafka Streams and Connect, or asks to follow. */
    static boolean follows(KafkaCall call) {
        String clientId = call.context().clientId();
        return ClientConnection.of(call).isJava()
                && !isUnnamed(call)
                && (clientId.endsWith("-admin") || clientId.contains("follow-redirect"));
    }
}
