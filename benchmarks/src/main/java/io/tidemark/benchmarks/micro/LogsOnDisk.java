// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** One system's logs in a directory: written by a process that is killed, opened by another. */
interface LogsOnDisk {
    /** The system's name, for the report and as an argument of the writing process. */
    String system();

    /** Opens the directory for writing until the process exits. */
    Writer write(Path directory) throws IOException;

    /**
     * Opens the only log and releases it again.
     *
     * @param checkpointed whether it may use its checkpoints; otherwise it scans everything
     * @return the time to open it, in milliseconds
     */
    double openMs(Path directory, boolean checkpointed) throws IOException;

    /** Describes for the report which data is read when a log opens with checkpoints. */
    String reads();

    /** Creates logs. */
    @FunctionalInterface
    interface Writer {
        /** Creates a new log. */
        Appends begin(int log) throws IOException;
    }

    /** One log that is written. */
    interface Appends {
        /** Appends a batch. */
        void append(ByteBuffer batch) throws IOException;

        /** Releases the resources of idle logs. */
        void rest() throws IOException;
    }
}
