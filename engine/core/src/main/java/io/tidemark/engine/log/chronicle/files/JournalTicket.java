// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

/**
 * Ties a log to its entries in a journal. Replay applies only the entries whose number the log's mark has, so none reaches a
 * replica that was deleted and created again, which reuses segment numbers.
 */
public record JournalTicket(long journalId, long number) {
    /** The log's own files have everything that was reported as flushed. */
    public static final JournalTicket NONE = new JournalTicket(0, 0);
}
