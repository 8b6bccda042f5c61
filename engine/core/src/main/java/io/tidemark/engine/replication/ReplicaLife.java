// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * One incarnation of a broker.
 *
 * @param brokerId broker id
 * @param brokerEpoch broker epoch
 */
public record ReplicaLife(int brokerId, long brokerEpoch) {}
