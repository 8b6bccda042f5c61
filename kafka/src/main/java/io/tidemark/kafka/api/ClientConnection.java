// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What tells a connection's EndTxn from a delayed copy of an earlier one, which in transaction version 1 has the same bytes
 * (KAFKA-17754). Only for the connection's thread.
 */
public final class ClientConnection implements KafkaCall.ConnectionState {
    private static final AtomicLong SERIALS = new AtomicLong();
    private static final int NAMES_SOFTWARE_VERSION = 3;

    private final long serial = SERIALS.incrementAndGet();
    private boolean repeatsEndTxn;

    private ClientConnection() {}

    /** The state of the call's connection. */
    public static ClientConnection of(KafkaCall call) {
        return call.connectionState(ClientConnection.class, ClientConnection::new);
    }

    /** Records the version of an ApiVersions request. */
    public void onApiVersions(short version) {
        repeatsEndTxn |= version >= NAMES_SOFTWARE_VERSION;
    }

    /** Positive, and higher for a connection that this process first used later. */
    public long serial() {
        return serial;
    }

    /**
     * Whether the client repeats an EndTxn that gets CONCURRENT_TRANSACTIONS. kafka-clients, librdkafka and franz-go do, and name
     * their software (KIP-511). KafkaJS does neither.
     */
    public boolean repeatsEndTxn() {
        return repeatsEndTxn;
    }

    @Override
    public void close() {}
}
