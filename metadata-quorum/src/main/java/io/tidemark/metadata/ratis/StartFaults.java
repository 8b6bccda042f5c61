// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.disk.FileFaults;
import io.tidemark.metadata.image.Endpoint;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.protocol.exceptions.ChecksumException;

/** Says in one line why a quorum node cannot start, and what to do. */
final class StartFaults {
    private StartFaults() {}

    /** Checks that the port is free, since Ratis silently exits the process otherwise. */
    static void checkListen(Endpoint listen) throws IOException, QuorumStartException {
        InetSocketAddress address = new InetSocketAddress(listen.host(), listen.port());
        if (address.isUnresolved() || !isLocal(address.getAddress())) {
            throw new QuorumStartException(
                    "cannot listen on " + listen + " for the quorum ("
                            + (address.isUnresolved() ? "unknown host" : "another machine's address")
                            + "); check the name server, or set controller.listener to an address of this machine or to 0.0.0.0");
        }
        bind(address);
    }

    private static boolean isLocal(InetAddress address) throws IOException {
        try {
            bind(new InetSocketAddress(address, 0));
            return true;
        } catch (BindException foreign) {
            return false;
        }
    }

    private static void bind(InetSocketAddress address) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }

    static QuorumStartException explain(QuorumNodeConfig config, Exception fault) {
        Throwable root = fault;
        for (Throwable cause = fault; cause != null && cause != cause.getCause(); cause = cause.getCause()) {
            root = cause;
            if (cause instanceof QuorumStartException known) {
                return known;
            }
            if (cause instanceof BindException) {
                return new QuorumStartException(
                        "cannot listen on " + config.raftListen() + " for the quorum: the port is in use", fault);
            }
            if (cause instanceof ChecksumException) {
                return damaged(config, cause, fault);
            }
            if (cause instanceof OverlappingFileLockException) {
                return new QuorumStartException(
                        config.directory().path() + " is in use by another process: stop that one first", fault);
            }
        }
        Optional<String> refusal = FileFaults.refusal(fault)
                .or(() -> forbiddenIn(config.directory().path().toFile(), "quorum")
                        .flatMap(file -> FileFaults.refusal(new AccessDeniedException(file.toString()))));
        return refusal.isPresent() ? new QuorumStartException(refusal.get(), fault) : damaged(config, root, fault);
    }

    /** Ratis reports some files that it may not use as missing or corrupt. */
    private static Optional<File> forbiddenIn(File directory, String prefix) {
        return Stream.ofNullable(directory.listFiles((unused, name) -> name.startsWith(prefix)))
                .flatMap(Stream::of)
                .flatMap(file -> file.canRead() && file.canWrite() ? forbiddenIn(file, "").stream() : Stream.of(file))
                .findFirst();
    }

    /**
     * The fallback, since log corruption takes many forms: a bad checksum, a gap between segments, an invalid header.
     */
    private static QuorumStartException damaged(QuorumNodeConfig config, Throwable cause, Exception fault) {
        String line = cause.toString().lines().findFirst().orElse("");
        return new QuorumStartException(
                "the metadata log in " + config.directory().path() + " cannot be used (" + line
                        + "): if it is corrupt, format an empty directory for this node with `tidemark format`, start it,"
                        + " and replace this voter with `tidemark quorum add`",
                fault);
    }
}
