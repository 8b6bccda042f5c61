// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import java.util.UUID;

/** The identity of this broker's current incarnation. The epoch is set at registration. Thread-safe. */
public final class BrokerIdentity {
    private final int brokerId;
    private final UUID incarnationId;
    private final UUID replicaSecret;
    private volatile long brokerEpoch = -1;

    /** Creates an incarnation with random ids. */
    public BrokerIdentity(int brokerId) {
        this(brokerId, UUID.randomUUID(), UUID.randomUUID());
    }

    /** Creates an incarnation with the given ids. */
    public BrokerIdentity(int brokerId, UUID incarnationId, UUID replicaSecret) {
        this.brokerId = brokerId;
        this.incarnationId = incarnationId;
        this.replicaSecret = replicaSecret;
    }

    /** Broker id. */
    public int brokerId() {
        return brokerId;
    }

    /** Random id of this start. */
    public UUID incarnationId() {
        return incarnationId;
    }

    /** Secret that authenticates this incarnation on replica streams. */
    public UUID replicaSecret() {
        return replicaSecret;
    }

    /** Broker epoch; -1 before the registration. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /** The broker id with its current broker epoch. */
    public BrokerLife life() {
        return new BrokerLife(brokerId, brokerEpoch);
    }

    /** Records the epoch that the controller assigned at registration. */
    public void registered(long epoch) {
        brokerEpoch = epoch;
    }
}
