// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A one-node cluster of either system. Anonymous callers are super users, and users who log in are subject to ACLs.
 *
 * @param loginAddress where SCRAM logins are served without TLS
 * @param appliesLate whether it confirms a change before it has applied it, as Kafka does
 * @param restart stops it cleanly and starts it at the same addresses
 */
record Broker(String address, String loginAddress, boolean appliesLate, Runnable restart) {
    /** The settings of both systems. */
    static final Map<String, String> SETTINGS = Map.of(
            "auto.create.topics.enable", "false",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "log.retention.ms", "-1",
            "log.retention.check.interval.ms", "200",
            "sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512",
            "super.users", "User:admin;User:ANONYMOUS");

    /** Kafka's values for the settings of groups whose defaults differ. */
    static final Map<String, String> KAFKA_GROUP_DEFAULTS = Map.of(
            "offsets.retention.keep.unread", "false",
            "group.share.auto.offset.reset", "latest",
            "group.share.isolation.level", "read_uncommitted",
            "errors.deadletterqueue.default.topic.enable", "false");

    /** Kafka's values for the settings of topics whose defaults differ. The factor also caps the minimum ISR at 1. */
    private static final Map<String, String> KAFKA_TOPIC_DEFAULTS =
            Map.of("delete.grace.ms", "0", "default.replication.factor", "1");

    /** The same for those that are defaults of the cluster. */
    private static final Map<String, String> KAFKA_CLUSTER_DEFAULTS =
            Map.of("durability", "replicated", "retention.basis", "timestamp");

    /** A busy machine must not fence the node. Some fetches wait for a heartbeat. */
    static EmbeddedCluster startTidemark(Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(Map.of(
                "ssl.allow.plaintext.clients", "true",
                "authentication.required", "false",
                "broker.session.timeout.ms", "60000",
                "broker.stall.timeout.ms", "0",
                "broker.heartbeat.interval.ms", "100"));
        all.putAll(KAFKA_GROUP_DEFAULTS);
        all.putAll(KAFKA_TOPIC_DEFAULTS);
        all.putAll(SETTINGS);
        all.putAll(settings);
        EmbeddedCluster cluster = EmbeddedCluster.secure(1, all);
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            admin.alterConfigs("", KAFKA_CLUSTER_DEFAULTS, List.of());
        } catch (RuntimeException failed) {
            cluster.close();
            throw failed;
        }
        return cluster;
    }

    static Broker of(EmbeddedCluster tidemark) {
        return new Broker(tidemark.kafkaBootstrap(), tidemark.kafkaBootstrap(), false, () -> {
            tidemark.stop(1);
            tidemark.start(1);
            tidemark.awaitReady();
        });
    }

    Broker restartedBy(Runnable other) {
        return new Broker(address, loginAddress, appliesLate, other);
    }
}
