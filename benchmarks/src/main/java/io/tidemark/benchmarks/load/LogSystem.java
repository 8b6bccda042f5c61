// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A cluster on this machine as the load sees it. One thread at a time, but producers and consumers have their
 * own rules.
 */
public interface LogSystem extends AutoCloseable {
    /** Name in results. */
    String name();

    /** Starts the nodes that are not running and returns without waiting for them. */
    void start() throws IOException, InterruptedException;

    /**
     * Creates a topic, retrying until the cluster accepts it, and returns when every partition has a leader and all
     * replicas are in sync.
     *
     * @throws IllegalStateException if that does not happen within {@code limit}
     */
    void createTopic(TopicSpec topic, Duration limit) throws InterruptedException;

    /** Deletes a topic. */
    void deleteTopic(String topic) throws InterruptedException;

    /** A producer with acks=all and idempotence; the caller closes it. */
    LoadProducer producer(ProducerSettings settings);

    /** A consumer of all partitions of a topic; the caller closes it. */
    LoadConsumer consumer(TopicSpec topic, StartAt startAt);

    /** The same nodes under the clients that ship with them. Closing this system closes the result too. */
    default LogSystem withOwnClients() {
        return this;
    }

    /** The process that leads a partition. */
    ProcessHandle leaderOf(String topic, int partition) throws InterruptedException;

    /** The process of a node. */
    default ProcessHandle node(int nodeId) {
        throw new UnsupportedOperationException(name() + " has no node " + nodeId);
    }

    /** The settings with which Kafka's clients reach the cluster; modifiable. */
    default Map<String, Object> kafkaClientConfig() {
        throw new UnsupportedOperationException(name() + " does not run Kafka's clients");
    }

    /** The {@code tidemark} command with these arguments, for this cluster. */
    default List<String> commandLine(List<String> arguments) {
        throw new UnsupportedOperationException(name() + " has no tidemark command");
    }

    /** The directory behind the store of tiered topics. */
    default Path store() {
        throw new UnsupportedOperationException(name() + " has no store");
    }

    /** A separate cluster of the same kind with this heap for each node; the caller starts and closes it. Tidemark's shares the store. */
    default LogSystem sibling(String heap) throws IOException, InterruptedException {
        throw new UnsupportedOperationException(name() + " cannot start another cluster");
    }

    /** A separate cluster of the same kind with one node and one replica per partition; the caller starts and closes it. */
    LogSystem singleNode() throws IOException, InterruptedException;

    /** The directory that holds the files of all nodes. */
    Path directory();

    /** Processes of the nodes that run. */
    List<ProcessHandle> nodes();

    /** From now on the nodes' processor use is sampled, if that was asked for. */
    void startProfile() throws IOException, InterruptedException;

    /** Ends every process and removes the data. */
    @Override
    void close();

    /** Where a consumer starts. */
    enum StartAt {
        /** The first record. */
        BEGINNING,
        /** Only records that are written from now on. */
        END
    }
}
