// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;

/** One data directory that a test opens, closes and crashes. */
public interface LogHarness extends AutoCloseable {
    /** The store as it is open now. */
    LogStore store();

    /** Closes the store cleanly and reopens it. */
    void reopen() throws IOException;

    /** Simulates a process crash and reopens the store. */
    void crash() throws IOException;

    /** Sets the wall clock. */
    void setClockMs(long nowMs);

    @Override
    void close() throws IOException;
}
