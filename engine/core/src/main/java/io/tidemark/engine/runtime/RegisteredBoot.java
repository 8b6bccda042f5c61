// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.BootId;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Distinguishes a process crash from a machine crash, which loses writes that were not fsynced. The data directory
 * stores the kernel boot id of the last registration. It is updated only after registering, so a start that fails
 * earlier cannot hide a reboot from the next one.
 */
public final class RegisteredBoot {
    private final Path file;
    private final Path kernel;

    /** In the data directory. */
    public RegisteredBoot(Path dataDirectory) {
        this(dataDirectory.resolve("boot-id"), BootId.LINUX);
    }

    RegisteredBoot(Path file, Path kernel) {
        this.file = file;
        this.kernel = kernel;
    }

    /** Whether the kernel has not rebooted since the last registration. */
    public boolean isSameAsLastRegistered() throws IOException {
        String now = BootId.read(kernel);
        return now != null && now.equals(BootId.read(file));
    }

    /** Stores the current boot id. Call after registering. */
    public void registered() throws IOException {
        String now = BootId.read(kernel);
        DurableFiles.replace(file, now == null ? "" : now);
    }
}
