// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;

/** A one-node cluster of either system. {@code restart} stops it cleanly and starts it at the same address. */
record Broker(String address, Runnable restart) {
    /** The settings of both systems. */
    static final Map<String, String> SETTINGS = Map.of(
            "auto.create.topics.enable", "false",
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "log.retention.ms", "-1",
            "log.retention.check.interval.ms", "200");

    static Broker of(EmbeddedCluster tidemark) {
        return new Broker(tidemark.kafkaBootstrap(), () -> {
            tidemark.stop(1);
            tidemark.start(1);
            tidemark.awaitReady();
        });
    }
}
