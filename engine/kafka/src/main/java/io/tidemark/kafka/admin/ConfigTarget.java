// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Permission;
import io.tidemark.metadata.control.TopicName;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** The resource of a config request: a topic, a group, one broker, its loggers, or with an empty broker name the cluster's defaults. */
record ConfigTarget(byte type, String name) {
    boolean isTopic() {
        return type == ConfigResource.Type.TOPIC.id();
    }

    boolean isGroup() {
        return type == ConfigResource.Type.GROUP.id();
    }

    boolean isLoggers() {
        return type == ConfigResource.Type.BROKER_LOGGER.id();
    }

    boolean isOneBroker() {
        return !isTopic() && !name.isEmpty();
    }

    /** Throws unless the name is a broker id. */
    int brokerId() {
        if (!name.matches("[0-9]{1,9}")) {
            throw Errors.INVALID_REQUEST.exception("a broker's resource name must be its id, or empty for all brokers");
        }
        return Integer.parseInt(name);
    }

    Permission.Resource kind() {
        if (isGroup()) {
            return Permission.Resource.GROUP;
        }
        return isTopic() ? Permission.Resource.TOPIC : Permission.Resource.CLUSTER;
    }

    /** The topic name for the engine, where an empty one selects the cluster's defaults. Throws for an invalid resource. */
    String topic() {
        if (!isTopic() && type != ConfigResource.Type.BROKER.id()) {
            throw Errors.INVALID_REQUEST.exception("only topics, groups, brokers and their loggers have configs");
        } else if (isTopic() && TopicName.problem(name) != null) {
            throw Errors.INVALID_TOPIC_EXCEPTION.exception(TopicName.problem(name));
        }
        return isTopic() ? name : "";
    }
}
