// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.ControllerTerms;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("ci")
class CacheEvictionTest {
    @Test
    void aVoterStopsAlthoughAnEvictionStartsWhileItsLogCloses(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1)) {
            quorum.startAll();
            // An append that is under way would take the close's place in the lock's queue.
            Await.until(
                    "the controller has recorded its term",
                    () -> new ControllerTerms(quorum.node(1).image()).last() != null);
            RaftLog log = quorum.node(1).division().log();
            Object cache = field(log.getClass(), "cache").get(log);
            field(cache.getClass(), "maxCachedSegments").set(cache, -1);
            var lock = (ReentrantReadWriteLock) field(RaftLogBase.class, "lock").get(log);
            Thread stop = new Thread(() -> quorum.stop(1));

            // The lock is fair, so the close gets it before the eviction does.
            lock.readLock().lock();
            try {
                stop.start();
                Await.until("the log's close waits for the lock", () -> isQueued(lock, "SegmentedRaftLog.close"));
                CacheEviction.of(log).signal();
                Await.until(
                        "the eviction waits for the lock, or has ended",
                        () -> isQueued(lock, "checkAndEvictCache") || !isEvicting(log));
            } finally {
                lock.readLock().unlock();
            }
            stop.join();

            assertThat(quorum.fatal()).isEmpty();
        }
    }

    private static boolean isQueued(ReentrantReadWriteLock lock, String method) {
        return Thread.getAllStackTraces().entrySet().stream()
                .anyMatch(thread -> lock.hasQueuedThread(thread.getKey())
                        && Arrays.toString(thread.getValue()).contains(method));
    }

    private static boolean isEvicting(RaftLog log) {
        String name = CacheEviction.of(log).toString();
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals(name));
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
