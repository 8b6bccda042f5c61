// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Works around a deadlock in Ratis 3.3.0. A log joins its cache eviction thread while it holds its write lock, and that
 * thread needs the same lock. The first entry of every term wakes it, so a stop just after an election can meet it.
 * Ratis has no API for the thread; {@code CacheEvictionTest} fails if an upgrade changes the field.
 */
final class CacheEviction {
    private CacheEviction() {}

    /** The eviction thread of a log. Close it before the log, without holding the log's lock. */
    static AwaitToRun of(RaftLog log) {
        return (AwaitToRun) RatisFields.get(log, "cacheEviction");
    }
}
