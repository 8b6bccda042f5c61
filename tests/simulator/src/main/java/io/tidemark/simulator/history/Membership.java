// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.util.List;
import java.util.TreeSet;

/**
 * A partition's replica sets, as the metadata last showed them before the nodes stopped.
 *
 * @param topic topic
 * @param partition partition
 * @param partitionEpoch partition epoch; of two that differ the one with the greater is newer
 * @param isr node ids of the in-sync replicas
 * @param elr node ids of the eligible leader replicas (KIP-966)
 * @param minIsr replicas that must be in sync for an acknowledgement
 */
public record Membership(
        String topic, int partition, int partitionEpoch, List<Integer> isr, List<Integer> elr, int minIsr) {

    /** The replicas that must hold every acknowledged record, because they are eligible for a clean election. */
    public Iterable<Integer> holders() {
        TreeSet<Integer> holders = new TreeSet<>(isr);
        holders.addAll(elr);
        return holders;
    }
}
