// SPDX-License-Identifier: Apache-2.0
package io.tidemark.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Keeps the other users of a machine out of directories and files. Does nothing on a file system without Unix modes. */
public final class PrivatePaths {
    private static final String MODE = "unix:mode";
    private static final int PERMISSIONS = 07777;
    private static final int STICKY = 01000;
    private static final int GROUP = 070;
    private static final int GROUP_WRITE = 020;
    private static final int OTHERS = 07;

    private PrivatePaths() {}

    /** Creates a directory for its owner only, and missing parents as usual. An existing one stays as it is. */
    public static void createDirectory(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, atMost(directory, "rwx------"));
        }
    }

    /** The attributes of a new file with these permissions, less the umask. */
    public static FileAttribute<?>[] atMost(Path path, String permissions) {
        return hasModes(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /**
     * Closes a path that everyone has access to. Its group keeps access only if it may write, since reading comes with the
     * usual umask. A path that is closed to others stays as it is, so an administrator can give a group access.
     *
     * @return false if others keep access: it is another user's, a link, or shared like {@code /tmp}
     */
    public static boolean restrict(Path path) {
        if (!hasModes(path)) {
            return true;
        }
        try {
            int mode = modeOf(path);
            if ((mode & OTHERS) != 0 && (mode & STICKY) == 0 && !Files.isSymbolicLink(path)) {
                Files.setAttribute(path, MODE, mode & ~((mode & GROUP_WRITE) == 0 ? GROUP | OTHERS : OTHERS));
            }
            return (modeOf(path) & OTHERS) == 0;
        } catch (IOException notOurs) {
            return false;
        }
    }

    /** Whether a directory is open to its group but not to others. */
    public static boolean isSharedWithGroup(Path directory) throws IOException {
        return hasModes(directory) && (modeOf(directory) & OTHERS) == 0 && (modeOf(directory) & GROUP) != 0;
    }

    private static int modeOf(Path path) throws IOException {
        return (int) Files.getAttribute(path, MODE, LinkOption.NOFOLLOW_LINKS) & PERMISSIONS;
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
