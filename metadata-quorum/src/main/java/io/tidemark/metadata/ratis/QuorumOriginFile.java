// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.disk.DurableFiles;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.QuorumMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds a data directory's {@link QuorumOrigin}. Raft starts with its voters and keeps later ones in its
 * log. Its generation selects the Raft storage, so replacing this file is the atomic step of a recovery.
 */
final class QuorumOriginFile {
    static final String FILE = "quorum-founders";
    private static final String HEADER = "1";
    /** Followed by the generation. Releases that do not know generations refuse to start on it. */
    private static final String RECOVERED_HEADER = "2 ";

    private final Path file;

    QuorumOriginFile(FormattedDirectory directory) {
        this.file = directory.path().resolve(FILE);
    }

    /** Writes the origin durably. */
    void write(QuorumOrigin origin) throws IOException {
        StringBuilder text = new StringBuilder(
                        origin.generation() == 0 ? HEADER : RECOVERED_HEADER + origin.generation())
                .append('\n');
        for (QuorumMember member : origin.members()) {
            text.append(member.nodeId())
                    .append('\t')
                    .append(member.directoryId())
                    .append('\t')
                    .append(member.address().raft())
                    .append('\t')
                    .append(member.address().grpc())
                    .append('\n');
        }
        DurableFiles.replace(file, text.toString().getBytes(UTF_8));
    }

    /**
     * Reads the origin; null if this directory has not entered a quorum yet.
     *
     * @throws QuorumStartException if the file is corrupt
     */
    @Nullable
    QuorumOrigin read() throws IOException, QuorumStartException {
        if (!Files.exists(file)) {
            return null;
        }
        List<String> lines = Files.readAllLines(file, UTF_8);
        String header = lines.isEmpty() ? "" : lines.get(0);
        if (!header.equals(HEADER) && !header.matches(RECOVERED_HEADER + "\\d{1,18}")) {
            throw new QuorumStartException(
                    file
                            + " is corrupt or has an unsupported version: restore the disk, or reformat the node and add it as a new voter");
        }
        List<QuorumMember> members = new ArrayList<>();
        try {
            for (String line : lines.subList(1, lines.size())) {
                String[] fields = line.split("\t", -1);
                members.add(new QuorumMember(
                        new VoterAddress(Integer.parseInt(fields[0]), endpoint(fields[2]), endpoint(fields[3])),
                        UUID.fromString(fields[1])));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new QuorumStartException(
                    file + " is corrupt (" + e.getMessage()
                            + "): restore the disk, or reformat the node and add it as a new voter",
                    e);
        }
        long generation = header.equals(HEADER) ? 0 : Long.parseLong(header.substring(RECOVERED_HEADER.length()));
        return new QuorumOrigin(generation, members);
    }

    private static Endpoint endpoint(String text) {
        int colon = text.lastIndexOf(':');
        return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }
}
