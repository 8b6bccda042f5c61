// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import java.util.UUID;

/**
 * The process that holds a role, as of its latest commit.
 *
 * @param epoch the number of the commit with which it took the role
 * @param nextSequence its objects below this number are either committed or abandoned
 * @param committedMs by its own clock
 * @param intervalMs how often it commits; 0 once it has finished
 */
public record Author(Role role, UUID id, long epoch, long commit, int nextSequence, long committedMs, long intervalMs) {
    /** One process at a time holds each role. The two roles run concurrently. */
    public enum Role {
        BACKUP,
        PRUNE
    }
}
