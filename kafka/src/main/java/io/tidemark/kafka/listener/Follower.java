// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import org.jspecify.annotations.Nullable;

/** What a connection has shown of its client, as far as that decides how the client follows a switch. Only for the connection's thread. */
final class Follower implements KafkaCall.ConnectionState {
    final long openedNanos = System.nanoTime();

    /** The last topic of this cluster's own that the connection named during a redirect; null if none. */
    @Nullable
    String ownTopic;

    /** Whether a request on this connection was refused because its topics have moved. */
    boolean wasRefused;

    /** The index of the image against which the connection's last full fetch was checked. */
    long checkedFetchIndex = -1;

    /** Whether the client has been made to forget its group coordinator. */
    boolean hasResetCoordinator;

    /** Whether the connection's member subscribes to topics by name, and to none that a failback has set aside. */
    boolean readsNoDivergedTopic;

    private Follower() {}

    static Follower of(KafkaCall call) {
        return call.connectionState(Follower.class, Follower::new);
    }

    @Override
    public void close() {}
}
