// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.runtime.replica.VolumeIdentity;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a data directory that was remounted, copied or restored since the broker last registered. The identity in the
 * file is replaced only after a registration, so a start that fails earlier hides nothing from the next one.
 *
 * <pre>
 * tidemark-volume-stamp 1
 * INODE
 * MOUNT
 * INCARNATION_ID     (the last one known to be registered, then one line per later start)
 * </pre>
 */
public final class VolumeStamp {
    static final int MAX_INCARNATIONS = 32;
    /** A previous broker epoch that no broker ever had: the controller then trusts none of the directory's logs. */
    static final long FOREIGN_EPOCH = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(VolumeStamp.class);
    private static final String HEADER = "tidemark-volume-stamp 1";

    private final Path file;
    private final Path marker;
    private final Path sysfs;
    private final UUID incarnationId;

    /**
     * What a start found. It matters only after an unclean stop.
     *
     * @param sameMount false when the page cache of the previous process may be gone
     * @param incarnations the processes whose writes the directory is known to hold, including this one; empty when it
     *     has no stamp yet
     */
    public record Found(boolean sameMount, List<UUID> incarnations) {
        /**
         * The registration to send, which disowns every log if the directory has no record of the process registered
         * last. It names that process's epoch, so the controller rejects it if the image was stale.
         */
        public RegisterBroker checked(RegisterBroker registration, ClusterImage image) {
            BrokerImage last = image.brokers().get(registration.brokerId());
            boolean rolledBack = last != null
                    && registration.previousBrokerEpoch() < 0
                    && !incarnations.isEmpty()
                    && !incarnations.contains(last.incarnationId());
            return new RegisterBroker(
                    registration.brokerId(),
                    registration.incarnationId(),
                    registration.endpoint(),
                    registration.rack(),
                    registration.directoryId(),
                    rolledBack ? FOREIGN_EPOCH : registration.previousBrokerEpoch(),
                    registration.lossy(),
                    registration.uncleanPartitions(),
                    registration.replicaSecret(),
                    last == null ? -1 : last.brokerEpoch(),
                    registration.supportedLevel(),
                    registration.partitionLimit());
        }
    }

    private record Content(VolumeIdentity identity, List<UUID> incarnations) {}

    /** For one process on its data directory. */
    public VolumeStamp(Path dataDirectory, UUID incarnationId) {
        this(dataDirectory, incarnationId, Path.of("/sys"));
    }

    VolumeStamp(Path dataDirectory, UUID incarnationId, Path sysfs) {
        this.file = dataDirectory.resolve("volume-stamp");
        this.marker = dataDirectory.resolve("volume-marker");
        this.incarnationId = incarnationId;
        this.sysfs = sysfs;
    }

    /** Checks the stamp and adds this process to it. Call before registering. */
    public Found begin() throws IOException {
        if (!Files.exists(file)) {
            return new Found(true, List.of());
        }
        Content stamped = read();
        VolumeIdentity now = Files.exists(marker) ? VolumeIdentity.of(marker, sysfs) : null;
        if (stamped == null || now == null || !now.inode().equals(stamped.identity.inode())) {
            LOG.warn(
                    "{} does not match its directory, which was copied or restored; unless the last shutdown was clean, its replicas have to catch up before they are eligible to lead",
                    file);
            return new Found(false, List.of(incarnationId));
        }
        List<UUID> incarnations = new ArrayList<>(stamped.incarnations);
        incarnations.add(incarnationId);
        while (incarnations.size() > MAX_INCARNATIONS) {
            incarnations.remove(1);
        }
        write(stamped.identity, incarnations);
        return new Found(now.equals(stamped.identity), List.copyOf(incarnations));
    }

    /** This process is registered: later starts compare with the volume as it is now. */
    public void registered() throws IOException {
        if (!Files.exists(marker)) {
            DurableFiles.replace(marker, "");
        }
        write(VolumeIdentity.of(marker, sysfs), List.of(incarnationId));
    }

    private @Nullable Content read() throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        if (lines.size() < 4 || !lines.get(0).equals(HEADER)) {
            return null;
        }
        try {
            return new Content(
                    new VolumeIdentity(lines.get(1), lines.get(2)),
                    lines.stream().skip(3).map(UUID::fromString).toList());
        } catch (IllegalArgumentException corrupt) {
            return null;
        }
    }

    private void write(VolumeIdentity identity, List<UUID> incarnations) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER, identity.inode(), identity.mount()));
        incarnations.forEach(incarnation -> lines.add(incarnation.toString()));
        DurableFiles.replace(file, String.join("\n", lines) + "\n");
    }
}
