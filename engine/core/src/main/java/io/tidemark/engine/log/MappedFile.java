// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the file behind a mapping. Its path may name another file later, whose bytes nobody has verified.
 *
 * @param key the device and inode, which no other file can get while the mapping exists; null if unknown
 */
public record MappedFile(Path path, @Nullable Object key) {
    /** The file that has this path now. */
    public static MappedFile at(Path path) {
        try {
            return new MappedFile(
                    path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        } catch (IOException unknown) {
            return new MappedFile(path, null);
        }
    }

    /**
     * Opens a read-only channel, which the caller closes. The mapping must be held meanwhile.
     *
     * @throws IOException also if the path no longer names this file
     */
    public FileChannel open() throws IOException {
        // Netty's native code needs the JDK's own channel class, which a file system provider need not return.
        FileChannel channel = new RandomAccessFile(path.toFile(), "r").getChannel();
        if (key == null || !equals(at(path))) {
            channel.close();
            throw new IOException(path + " is not known to be the file that was mapped");
        }
        return channel;
    }
}
