// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What a connection has shown of its client, as far as that decides how the client follows a switch. Only for the connection's thread. */
final class Follower implements KafkaCall.ConnectionState {
    /** Longer than a client backs off between two attempts. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int RETRIES = 3;

    final long openedNanos = System.nanoTime();

    /** Whether a member of a consumer group has used the connection. */
    boolean isMember;

    /** Whether the connection has asked for the metadata of moved topics only. */
    boolean namesMovedTopics;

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

    private long askedNanos = openedNanos;
    private int lookups;

    private Follower() {}

    static Follower of(KafkaCall call) {
        return call.connectionState(Follower.class, Follower::new);
    }

    /** Counts a search for a coordinator, and returns whether several have come in quick succession. */
    boolean keepsAsking(long nowNanos) {
        lookups = nowNanos - askedNanos < RETRY_NANOS ? Math.min(RETRIES, lookups + 1) : 1;
        askedNanos = nowNanos;
        return lookups == RETRIES;
    }

    @Override
    public void close() {}
}
