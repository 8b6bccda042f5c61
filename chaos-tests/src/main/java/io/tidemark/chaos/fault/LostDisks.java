// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

/**
 * Nodes that stay down until healed, some of whose disks lost unflushed data.
 *
 * @param dead the nodes to restart
 * @param targets a description of the fault's targets
 * @param changed evidence of the data loss
 * @param lostDisks the number of disks that lost data
 */
record LostDisks(Kill.Dead dead, String targets, String changed, int lostDisks) implements Injury {
    @Override
    public String evidence() {
        return changed;
    }

    @Override
    public void heal() {
        dead.heal();
    }
}
