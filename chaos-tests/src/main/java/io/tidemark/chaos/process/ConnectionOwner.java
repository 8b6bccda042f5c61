// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the node that owns the socket of a loopback connection, from the kernel's process information. */
final class ConnectionOwner {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));
    private static final int INODE = 9;

    private ConnectionOwner() {}

    /** The node whose process owns the connection's local end; {@link Link#CLIENTS} if none does. */
    static int of(int localPort, int remotePort, Map<Integer, Long> pids) throws IOException {
        Optional<String> inode = inode(localPort, remotePort);
        if (inode.isPresent()) {
            for (Map.Entry<Integer, Long> node : pids.entrySet()) {
                if (holds(node.getValue(), "socket:[" + inode.get() + "]")) {
                    return node.getKey();
                }
            }
        }
        return Link.CLIENTS;
    }

    private static Optional<String> inode(int localPort, int remotePort) throws IOException {
        String local = ":" + hex(localPort) + " ";
        String remote = ":" + hex(remotePort) + " ";
        for (Path table : TABLES) {
            try (Stream<String> lines = Files.lines(table)) {
                // The table has thousands of lines after many failed connections, so only the matching one is parsed.
                Optional<String> found = lines.filter(line -> isBetween(line, local, remote))
                        .map(line -> line.strip().split("\\s+", INODE + 2)[INODE])
                        .findFirst();
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** The local end is listed first. */
    private static boolean isBetween(String line, String local, String remote) {
        int localEnd = line.indexOf(local);
        return localEnd >= 0 && line.indexOf(remote, localEnd + local.length()) >= 0;
    }

    private static String hex(int port) {
        return String.format(Locale.ROOT, "%04X", port);
    }

    private static boolean holds(long pid, String socket) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("/proc", String.valueOf(pid), "fd"))) {
            for (Path file : files) {
                if (isLinkTo(file, socket)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return false; // The process has ended.
        }
    }

    private static boolean isLinkTo(Path file, String socket) throws IOException {
        try {
            return Files.readSymbolicLink(file).toString().equals(socket);
        } catch (NoSuchFileException e) {
            return false; // Closed meanwhile.
        }
    }
}
