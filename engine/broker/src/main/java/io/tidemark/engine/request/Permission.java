// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/** An operation on a kind of resource, following Kafka's ACL model. */
public enum Permission {
    /** Fetch records. */
    TOPIC_READ(Resource.TOPIC),
    /** Produce records. */
    TOPIC_WRITE(Resource.TOPIC),
    /** Create or restore a topic. */
    TOPIC_CREATE(Resource.TOPIC),
    /** Delete a topic or its records. */
    TOPIC_DELETE(Resource.TOPIC),
    /** Add partitions. */
    TOPIC_ALTER(Resource.TOPIC),
    /** See a topic, its leaders and its offsets. */
    TOPIC_DESCRIBE(Resource.TOPIC),
    /** Change a topic's configs. */
    TOPIC_ALTER_CONFIGS(Resource.TOPIC),
    /** See a topic's configs. */
    TOPIC_DESCRIBE_CONFIGS(Resource.TOPIC),
    /** Join a group and commit its offsets. */
    GROUP_READ(Resource.GROUP),
    /** See a group and its offsets. */
    GROUP_DESCRIBE(Resource.GROUP),
    /** Delete a group or its offsets. */
    GROUP_DELETE(Resource.GROUP),
    /** See brokers, replicas and the quorum. */
    CLUSTER_DESCRIBE(Resource.CLUSTER),
    /** Change brokers, assignments, leaders or the quorum. */
    CLUSTER_ALTER(Resource.CLUSTER),
    /** Obtain a producer id. */
    CLUSTER_IDEMPOTENT_WRITE(Resource.CLUSTER),
    /** Act as a node: replicate, send heartbeats, submit commands and follow the metadata. */
    CLUSTER_ACTION(Resource.CLUSTER),
    /** Import batches at their offsets and raise the log start, as a restore or a mirror does. */
    TOPIC_IMPORT(Resource.TOPIC),
    /** Create topics of every name. */
    CLUSTER_CREATE(Resource.CLUSTER),
    /** See cluster-wide configs and quotas. */
    CLUSTER_DESCRIBE_CONFIGS(Resource.CLUSTER),
    /** Change cluster-wide configs and quotas. */
    CLUSTER_ALTER_CONFIGS(Resource.CLUSTER),
    /** Change users and ACLs. Granted like {@link #CLUSTER_ALTER}, but enforced in audit mode too. */
    CLUSTER_ALTER_SECURITY(Resource.CLUSTER),
    /** Start a producer with a transactional id, and write in its transactions. */
    TRANSACTIONAL_ID_WRITE(Resource.TRANSACTIONAL_ID),
    /** See a transactional id and its coordinator. */
    TRANSACTIONAL_ID_DESCRIBE(Resource.TRANSACTIONAL_ID),
    /** Change a group's configs. */
    GROUP_ALTER_CONFIGS(Resource.GROUP),
    /** See a group's configs. */
    GROUP_DESCRIBE_CONFIGS(Resource.GROUP);

    /** The kinds of resource. */
    public enum Resource {
        /** Identified by the topic name. */
        TOPIC,
        /** Identified by the group id. */
        GROUP,
        /** Identified by {@link Authorizer#CLUSTER}. */
        CLUSTER,
        /** Identified by the transactional id. */
        TRANSACTIONAL_ID
    }

    private final Resource resource;

    Permission(Resource resource) {
        this.resource = resource;
    }

    /** The kind of resource that this permission applies to. */
    public Resource resource() {
        return resource;
    }
}
