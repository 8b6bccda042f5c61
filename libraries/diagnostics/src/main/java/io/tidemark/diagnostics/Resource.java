// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import org.jspecify.annotations.Nullable;

/**
 * The part of a cluster that a finding is about.
 *
 * @param type the kind of resource
 * @param topic the topic's name for a topic or partition, otherwise null
 * @param id the node id of a broker or voter, or a partition's number, otherwise null
 */
public record Resource(
        Type type, @Nullable String topic, @Nullable Integer id) {
    /** The metadata quorum. */
    public static final Resource QUORUM = new Resource(Type.QUORUM, null, null);

    /** The clocks of all brokers. */
    public static final Resource CLOCKS = new Resource(Type.CLOCKS, null, null);

    /** The cluster as a whole. */
    public static final Resource CLUSTER = new Resource(Type.CLUSTER, null, null);

    /** Kinds of resources. */
    public enum Type {
        /** The metadata quorum. */
        QUORUM,
        /** One voter of the quorum. */
        VOTER,
        /** One broker. */
        BROKER,
        /** The clocks of all brokers. */
        CLOCKS,
        /** One topic. */
        TOPIC,
        /** One partition. */
        PARTITION,
        /** The cluster as a whole. */
        CLUSTER
    }

    /** A voter of the metadata quorum. */
    public static Resource voter(int nodeId) {
        return new Resource(Type.VOTER, null, nodeId);
    }

    /** A broker. */
    public static Resource broker(int brokerId) {
        return new Resource(Type.BROKER, null, brokerId);
    }

    /** A topic. */
    public static Resource topic(String name) {
        return new Resource(Type.TOPIC, name, null);
    }

    /** A partition. */
    public static Resource partition(String topic, int partition) {
        return new Resource(Type.PARTITION, topic, partition);
    }

    /** The resource as the subject of a sentence, such as "partition orders-0". */
    public String label() {
        return switch (type) {
            case QUORUM -> "quorum";
            case VOTER -> "voter " + id;
            case BROKER -> "broker " + id;
            case CLUSTER -> "cluster";
            case CLOCKS -> "clocks";
            case TOPIC -> "topic " + topic;
            case PARTITION -> "partition " + topic + "-" + id;
        };
    }
}
