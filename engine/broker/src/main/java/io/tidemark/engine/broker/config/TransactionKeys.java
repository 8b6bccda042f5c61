// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.transaction.TransactionSettings;

/** The settings of the transaction coordinators, with Kafka's names. */
public final class TransactionKeys {
    private final Setting<Long> maxTimeoutMs;
    private final Setting<Long> idExpirationMs;
    private final Setting<Long> partitions;
    private final Setting<Long> replicationFactor;
    private final Setting<Long> orphanCheckIntervalMs;

    TransactionKeys(Settings all) {
        maxTimeoutMs = all.define(
                "transaction.max.timeout.ms",
                "3600000",
                ValueType.millis(1, Integer.MAX_VALUE),
                "Longest transaction.timeout.ms that a producer may use.");
        idExpirationMs = all.define(
                "transactional.id.expiration.ms",
                "604800000",
                ValueType.millis(1, Integer.MAX_VALUE),
                "How long a transactional id without an open transaction is retained.");
        partitions = all.define(
                "transaction.state.log.num.partitions",
                "16",
                ValueType.number(1, 1_000),
                "Partition count of __transaction_state. Applies only when that topic is created.");
        replicationFactor = all.define(
                "transaction.state.log.replication.factor",
                "3",
                ValueType.number(1, 32_767),
                "Replication factor of __transaction_state. With fewer brokers it starts smaller and grows as brokers join.");
        orphanCheckIntervalMs = all.define(
                "transaction.orphan.check.interval.ms",
                "60000",
                ValueType.millis(100, 86_400_000),
                "Interval between checks for open transactions that no coordinator knows. These are aborted.");
    }

    public TransactionHost.Settings settings(NodeValues config) {
        return new TransactionHost.Settings(
                new TransactionSettings(
                        (int) config.number(maxTimeoutMs),
                        config.number(idExpirationMs),
                        config.groups().maxBatchBytes()),
                (int) config.number(partitions),
                (int) config.number(replicationFactor),
                (int) config.number(ConfigKey.MIN_INSYNC_REPLICAS),
                config.number(orphanCheckIntervalMs),
                MemoryLimits.ofJvm().transactionBytes());
    }
}
