// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import java.util.List;
import java.util.function.Consumer;

/**
 * One way to overload a cluster.
 *
 * @param name name on the command line, and of the load's topic
 * @param nodeCount size of the cluster that it needs
 * @param action applies the load; throws if a well-behaved client does not get its result
 */
record Load(String name, int nodeCount, Consumer<Target> action) {
    static final List<Load> ALL = List.of(
            new Load("many-consumers", 1, ReadLoads::manyConsumers),
            new Load("stalled-readers", 1, ReadLoads::stalledReaders),
            new Load("greedy-fetches", 1, ReadLoads::greedyFetches),
            new Load("decoded-records", 1, ReadLoads::decodedRecords),
            new Load("parked-fetches", 1, ReadLoads::parkedFetches),
            new Load("many-writers", 1, WriteLoads::manyWriters),
            new Load("unread-acks", 1, WriteLoads::unreadAcknowledgements),
            AllBudgets.LOAD,
            new Load("returning-follower", 3, WriteLoads::returningFollower));
}
