// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * Runs inside Kafka's brokers: the directory store of Kafka's own tests, whose every call takes longer by {@code delay.ms}. It may
 * use only the JDK and Kafka's libraries.
 */
public final class DelayedKafkaStore implements RemoteStorageManager {
    private static final String PLUGIN = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage";

    private final RemoteStorageManager store;
    private long delayMs;

    /** Called by Kafka. */
    public DelayedKafkaStore() throws ReflectiveOperationException {
        store = Class.forName(PLUGIN)
                .asSubclass(RemoteStorageManager.class)
                .getConstructor()
                .newInstance();
    }

    @Override
    public void configure(Map<String, ?> configs) {
        delayMs = Long.parseLong(String.valueOf(configs.get("delay.ms")));
        store.configure(configs);
    }

    private RemoteStorageManager later() throws RemoteStorageException {
        try {
            Thread.sleep(delayMs);
            return store;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RemoteStorageException(e);
        }
    }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(
            RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
        return later().copyLogSegmentData(segment, data);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return later().fetchLogSegment(segment, start);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
            throws RemoteStorageException {
        return later().fetchLogSegment(segment, start, end);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return later().fetchIndex(segment, type);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        later().deleteLogSegmentData(segment);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
