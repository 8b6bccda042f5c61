// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.NavigableMap;
import org.apache.ratis.server.RaftServer;

/**
 * Works around a leak in Ratis 3.3.0. Every leader logs the configuration, and a voter keeps each one in memory in case the log is
 * truncated. Ratis has no API to drop them; {@code PastConfigurationsTest} fails if an upgrade changes the fields.
 */
final class PastConfigurations {
    private PastConfigurations() {}

    /** Drops those that were replaced at or before a snapshot's index, as a restart from that snapshot would. */
    static void drop(RaftServer.Division division, long snapshotIndex) {
        Object manager = RatisFields.get(RatisFields.get(division, "state"), "configurationManager");
        synchronized (manager) {
            @SuppressWarnings("unchecked")
            var byIndex = (NavigableMap<Long, ?>) RatisFields.get(manager, "configurations");
            Long effective = byIndex.floorKey(snapshotIndex);
            if (effective != null) {
                byIndex.headMap(effective).clear();
            }
        }
    }
}
