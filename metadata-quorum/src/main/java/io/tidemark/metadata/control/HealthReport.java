// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The results of a broker's health checks, sent with each heartbeat.
 *
 * @param storage whether its shards, its fsyncs and its disk make progress; also slow while its network threads lag
 * @param peers whether the brokers that it probes respond at their advertised addresses, by broker id
 * @param diskFull whether its disk is so full that its coordinators refuse new work
 */
public record HealthReport(HealthGrade storage, SortedMap<Integer, HealthGrade> peers, boolean diskFull) {
    /** The most peers that one broker probes and reports. */
    public static final int MAX_PEERS = 4;

    /** The report of a broker that runs no checks. */
    public static final HealthReport NONE = new HealthReport(HealthGrade.OK, new TreeMap<>());

    /** Copies the map. */
    public HealthReport {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** The report of a broker that has disk space. */
    public HealthReport(HealthGrade storage, SortedMap<Integer, HealthGrade> peers) {
        this(storage, peers, false);
    }
}
