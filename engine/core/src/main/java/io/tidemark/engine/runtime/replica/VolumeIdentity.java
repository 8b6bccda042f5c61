// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What the kernel reveals about the volume under a marker file that is never modified.
 *
 * @param inode the marker's inode number; differs in a copy of the directory
 * @param mount differs after the file system was mounted again, or the marker was overwritten or recreated
 */
public record VolumeIdentity(String inode, String mount) {
    /** File systems that create {@code /sys/fs/TYPE/DEVICE} on every mount, with a new inode number each time. */
    private static final List<String> IN_SYSFS = List.of("ext4", "xfs");

    public static VolumeIdentity of(Path marker, Path sysfs) throws IOException {
        if (!marker.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return new VolumeIdentity("-", "-");
        }
        String device = deviceNumber((Long) Files.getAttribute(marker, "unix:dev"));
        return new VolumeIdentity(
                Files.getAttribute(marker, "unix:ino").toString(),
                device + " " + superblock(sysfs, device) + " " + Files.getAttribute(marker, "unix:ctime"));
    }

    /** {@code MAJOR:MINOR} of a Linux {@code dev_t}. */
    public static String deviceNumber(long device) {
        return ((device >>> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >>> 12) & 0xfff00));
    }

    /** Unlike a mount id, this survives a container restart, as the page cache does. */
    private static String superblock(Path sysfs, String device) throws IOException {
        Path link = sysfs.resolve("dev/block").resolve(device);
        if (Files.isSymbolicLink(link)) {
            String name = String.valueOf(Files.readSymbolicLink(link).getFileName());
            for (String type : IN_SYSFS) {
                Path entry = sysfs.resolve("fs").resolve(type).resolve(name);
                if (Files.exists(entry)) {
                    return Files.getAttribute(entry, "unix:ino").toString();
                }
            }
        }
        return "-";
    }
}
