// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.wire.ReservedNames;
import java.util.List;

/**
 * How a fetch reads, beyond what its request says.
 *
 * @param lends whether large batches are pinned instead of copied
 * @param polls whether the fetch responds without records that must first be loaded from the tier
 * @param replicas the brokers from which the caller prefers to read; empty for the leader only
 * @param inspects whether the caller compares replicas, and so needs the stored batches of this one
 */
record FetchMode(boolean lends, boolean polls, List<Integer> replicas, boolean inspects) {
    /** Only the leader has the coordinator, from which Kafka's format of the offsets topic takes a group's members. */
    List<Integer> replicasFor(String topic) {
        return topic.equals(ReservedNames.OFFSETS_TOPIC) && !inspects ? List.of() : replicas;
    }
}
