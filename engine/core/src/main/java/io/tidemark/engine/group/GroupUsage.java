// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/**
 * Estimated heap held by group state, or a change of it.
 *
 * @param offsetBytes groups and committed offsets, which outlive their clients
 * @param memberBytes members, their protocol data and their target assignments
 * @param ownedBytes current assignments, which only follow the targets and are therefore never refused
 * @param pendingBytes the part of {@code offsetBytes} that open transactions hold
 */
record GroupUsage(long offsetBytes, long memberBytes, long ownedBytes, long pendingBytes) {
    static final GroupUsage NONE = new GroupUsage(0, 0, 0);

    GroupUsage(long offsetBytes, long memberBytes, long ownedBytes) {
        this(offsetBytes, memberBytes, ownedBytes, 0);
    }

    GroupUsage plus(GroupUsage other) {
        return new GroupUsage(
                offsetBytes + other.offsetBytes,
                memberBytes + other.memberBytes,
                ownedBytes + other.ownedBytes,
                pendingBytes + other.pendingBytes);
    }

    GroupUsage minus(GroupUsage other) {
        return new GroupUsage(
                offsetBytes - other.offsetBytes,
                memberBytes - other.memberBytes,
                ownedBytes - other.ownedBytes,
                pendingBytes - other.pendingBytes);
    }

    long totalBytes() {
        return offsetBytes + memberBytes + ownedBytes;
    }
}
