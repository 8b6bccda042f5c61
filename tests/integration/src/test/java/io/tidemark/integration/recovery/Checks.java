// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

/** The checks that follow every step. */
record Checks(World world) {
    void run() {
        long describedMs = new ContentCheck(world).run();
        for (Link link : world.links) {
            if (world.isUp(link.target)) {
                new MirrorCheck(world).checkRecoveryPoints(link, link.description, describedMs);
            }
        }
        world.up().forEach(side -> world.model(side).remember());
    }
}
