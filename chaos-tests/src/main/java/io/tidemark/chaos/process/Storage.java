// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.util.List;

/** The kind of storage that backs a node's data directory. */
public enum Storage {
    /** The existing file system. */
    PLAIN,
    /** A small file system in memory that can be filled up; needs root. */
    MEMORY,
    /** A dedicated file system on an image file, which loses unflushed data in a power cut; needs root. */
    IMAGE;

    /** Whether this machine supports the storage. Root is not enough if mounts or loop devices are unavailable. */
    public boolean isPossible() {
        return switch (this) {
            case PLAIN -> true;
            case MEMORY -> Shell.isRoot() && Shell.succeeds(List.of("unshare", "-m", "true"));
            case IMAGE ->
                MEMORY.isPossible()
                        && Shell.succeeds(List.of("mkfs.ext4", "-V"))
                        && Shell.succeeds(List.of("losetup", "-f"));
        };
    }
}
