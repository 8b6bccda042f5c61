// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

/** The demos that {@code --scenario} selects. */
enum Scenario {
    /** A leader is killed under load. */
    replication,
    /** A topic is corrupted and deleted, then restored to the millisecond before. */
    backup,
    /** Bad writes are hidden on two sites while Kafka clients run. */
    retract,
    /** Kafka clients keep running through a switchover, the loss of a site and a failback. */
    mirror,
    /** Transactions stay whole through a killed broker, a lost site and a restore. */
    bank,
    /** A topic outgrows what its nodes keep on disk, and one node is lost with its disk. */
    tier,
    /** One cluster across two sites loses one, under a transactional Kafka application. */
    two_sites;

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().replace('_', '-');
    }
}
