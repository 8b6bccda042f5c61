// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The process that holds a role, as of its latest commit.
 *
 * @param epoch the number of the commit with which it took the role
 * @param nextSequence its objects below this number are either committed or abandoned
 * @param committedMs by its own clock
 * @param intervalMs how often it commits; 0 once it has finished
 * @param cluster null for a prune, and in a commit below format version 4
 */
public record Author(
        Role role,
        UUID id,
        long epoch,
        long commit,
        int nextSequence,
        long committedMs,
        long intervalMs,
        @Nullable Cluster cluster) {

    /**
     * What a backup last saw of its cluster.
     *
     * @param brokers some addresses, as {@code HOST:PORT}
     * @param location the repository's, under which the cluster has recorded {@code reportedMs}
     * @param reportedMs the restorable points of a few topics. A cluster that later has earlier ones was rolled back.
     * @param allowsVersion4 always true now; a tool of format version 4 chooses the format version by it
     * @param position in the cluster's history; null if it was not known
     */
    public record Cluster(
            List<String> brokers,
            String location,
            Map<UUID, Long> reportedMs,
            boolean allowsVersion4,
            @Nullable Position position) {}

    /** A controller's term, and a metadata index in it. A cluster that later lacks them was rolled back. */
    public record Position(long termId, long termStartedMs, long index) {}

    /** One process at a time holds each role. The two roles run concurrently. */
    public enum Role {
        BACKUP,
        PRUNE
    }
}
