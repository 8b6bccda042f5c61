// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

/** Receives a backup's events on the thread that runs it. */
public interface BackupListener {
    /** The location was empty, and now holds a new repository. A directory is given as an absolute path. */
    default void onCreated(String location) {}

    /** Called after every read and every commit. */
    default void onProgress(BackupProgress progress) {}

    /** Something needs the operator's attention. The backup continues. */
    default void onWarning(String message) {}

    /** The cluster has something that this backup is not meant to hold, or cannot see. Reported when a run starts. */
    default void onExclusion(String message) {}

    /** Something that was asked for is not backed up. The backup continues. */
    default void onOmission(String message) {
        onWarning(message);
    }
}
