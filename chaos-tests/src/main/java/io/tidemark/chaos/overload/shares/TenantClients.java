// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import java.time.Duration;
import java.util.function.Consumer;

/** The tenant's producer and consumer of one topic, with default settings. One thread calls {@link #send} and {@link #poll}. */
interface TenantClients extends AutoCloseable {
    Duration POLL = Duration.ofMillis(10);

    void send(byte[] value, Consumer<Throwable> onFailure);

    /** Returns the number of records that it has read. */
    int poll();

    /** Connects and logs in again, joins a new group and commits an offset. Any thread. */
    void startGroup(String groupId);

    @Override
    void close();
}
