// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Opens the logs of one data directory. Different partitions may be opened from different threads at the same time. */
public interface LogStore extends AutoCloseable {
    /**
     * Opens the log of a partition, creating it when it is not there, and recovers it.
     *
     * @param topic topic name, for the directory's name only
     */
    OpenedLog open(String topic, UUID topicId, int partition, LogConfig config) throws IOException;

    /**
     * Like {@link #open}, but the log does not end at a corrupt batch whose offsets are known. It keeps the records behind the batch,
     * fails the reads of it, and reports it to the {@link #onDamage} listener.
     */
    default OpenedLog openKeepingCorruption(String topic, UUID topicId, int partition, LogConfig config)
            throws IOException {
        return open(topic, topicId, partition, config);
    }

    /** Deletes a closed log whose deletion the metadata proves. It is renamed at once and removed later. */
    void delete(UUID topicId, int partition) throws IOException;

    /**
     * Quarantines a closed log: its files are renamed, it is no longer listed, and only an operator deletes it. Does
     * nothing if there is no such log.
     */
    void setAside(UUID topicId, int partition) throws IOException;

    /** Logs found in the directory. */
    List<StoredLog> list() throws IOException;

    /**
     * Registers a listener for the least recently used log when too many logs have open files. That log's owner must
     * then call {@link PartitionLog#rest} soon.
     *
     * @param listener called on the thread that uses a log; does not block
     */
    default void onRestWanted(Consumer<StoredLog> listener) {
        // Logs hold no files.
    }

    /**
     * Registers a listener for open logs that turn out to be corrupt or to lack a file, whichever operation finds that. It is
     * called once for each open log, with a one-line description.
     *
     * @param listener called on any thread; does not block
     */
    default void onDamage(BiConsumer<StoredLog, String> listener) {
        // Only the operations that fail report corruption.
    }

    /** Whether appends are refused for lack of disk space, or soon will be. */
    default boolean isNearlyFull() {
        return false;
    }

    /** Whether more than 90% of the disk is used, so that tiered logs should give up their uploaded segments early. */
    default boolean isShortOfSpace() {
        return isNearlyFull();
    }

    /** Whether the journal has failed or is full, so that each log fsyncs its own writes. Does not block. */
    default boolean isJournalBypassed() {
        return false;
    }

    /** Whether the disk or a disk quota has no space for the records of producers. */
    default boolean isFullForRecords() {
        return false;
    }

    /** Whether the logs of coordinators have only the space that is kept for ending transactions. */
    default boolean isFullForCoordinators() {
        return false;
    }

    @Override
    void close() throws IOException;

    /**
     * A log that exists on disk.
     *
     * @param topic topic name at creation
     */
    record StoredLog(String topic, UUID topicId, int partition) {}

    /**
     * A log and what its recovery found.
     *
     * @param log the log
     * @param clean whether it was closed cleanly
     * @param damaged whether recovery found corruption or lost fsynced records: the replica must leave ISR and ELR
     * @param detail one line about the damage; empty when there is none
     */
    record OpenedLog(PartitionLog log, boolean clean, boolean damaged, String detail) {}

    /** Overwrites the journal's copies of the records so far. The result tells when that is done. Does not block. */
    default BooleanSupplier wipeJournal() {
        return () -> true;
    }

    /**
     * Deletes the files of a topic that were quarantined up to a time, in epoch milliseconds. Returns the name of one that may still have
     * its records, but belongs to no open log of an assigned partition; empty if there is none.
     */
    default String deleteRemnants(UUID topicId, long untilMs, IntPredicate isAssigned) throws IOException {
        return "";
    }

    /** The name of a log, quarantined or not, whose topic is not among the known ones; empty if there is none. */
    default String findUnknown(Predicate<UUID> isKnown) throws IOException {
        return "";
    }
}
