// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.disk.DurableFiles;
import io.tidemark.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a voter may bootstrap its Raft storage or must recover it. The bootstrap marker of {@link
 * DirectoryFormat} is deleted once the storage is on disk, before the voter responds to any peer. A marker thus means
 * that the voter has never voted; without one, its Raft storage must exist.
 */
final class QuorumBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumBootstrap.class);

    private final QuorumIdentity identity;
    private final Path marker;
    private final Path quorumDirectory;
    private final Path raftMeta;

    QuorumBootstrap(FormattedDirectory directory, long generation) {
        this.identity = new QuorumIdentity(directory.clusterId(), generation);
        this.marker = directory.path().resolve(DirectoryFormat.BOOTSTRAP_FILE);
        this.quorumDirectory = directory.path().resolve(generation == 0 ? "quorum" : "quorum-" + generation);
        this.raftMeta = identity.raftMeta(quorumDirectory);
    }

    QuorumIdentity identity() {
        return identity;
    }

    Path groupDirectory() {
        return identity.groupDirectory(quorumDirectory);
    }

    /** Creates the Raft storage of a generation that is not in use yet, from an image or empty, and fsyncs it. */
    void create(long term, @Nullable ClusterImage image) throws IOException {
        clearHalfFounded();
        createPrivateDirectory();
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(groupDirectory().toFile())
                .setOption(StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, null));
            if (image != null) {
                ImageSnapshots snapshots = new ImageSnapshots();
                snapshots.init(storage);
                snapshots.save(TermIndex.valueOf(term, image.index()), image);
            }
        }
        syncDirectories();
    }

    /**
     * The log and the snapshots hold password verifiers and replica secrets. Also restricts a directory of an older
     * version.
     */
    private void createPrivateDirectory() throws IOException {
        Files.createDirectories(quorumDirectory);
        try {
            Files.setPosixFilePermissions(quorumDirectory, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException | UnsupportedOperationException e) {
            // A volume may be writable through its group only, and must keep opening.
            LOG.warn(
                    "Failed to restrict {} to its owner; it contains secrets, so check who can read it: {}",
                    quorumDirectory,
                    e.toString());
        }
    }

    private void syncDirectories() throws IOException {
        DurableFiles.forceDirectory(groupDirectory().resolve("current"));
        DurableFiles.forceDirectory(groupDirectory());
        DurableFiles.forceDirectory(quorumDirectory);
        DurableFiles.forceDirectory(marker.resolveSibling("."));
    }

    Path quorumDirectory() {
        return quorumDirectory;
    }

    /** How to open the Raft storage. */
    StartupOption startupOption() throws QuorumStartException, IOException {
        boolean founded = Files.isRegularFile(raftMeta);
        if (founded && Files.size(raftMeta) == 0) {
            throw new QuorumStartException(
                    raftMeta + " is empty (a full disk can cause this): this voter's vote is lost,"
                            + " replace the voter's disk and add it as a new voter");
        }
        if (founded) {
            createPrivateDirectory();
            return StartupOption.RECOVER;
        }
        if (!Files.exists(marker)) {
            throw new QuorumStartException(
                    quorumDirectory + " contains no metadata log although this node has voted before:"
                            + " restore the disk, or reformat the node and add it as a new voter");
        }
        clearHalfFounded();
        createPrivateDirectory();
        return StartupOption.FORMAT;
    }

    /**
     * Deletes the bootstrap marker, so that later starts only recover. Called before the voter responds to any peer.
     */
    void onStorageReady() throws IOException {
        if (Files.exists(marker)) {
            syncDirectories();
            DurableFiles.delete(marker);
        }
    }

    /** Deletes what an interrupted first start left behind. No vote was cast in it. */
    private void clearHalfFounded() throws IOException {
        if (!Files.exists(quorumDirectory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(quorumDirectory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
