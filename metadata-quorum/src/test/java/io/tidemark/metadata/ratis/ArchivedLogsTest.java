// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This release decides the commands of every release as that release did. The archives without a complete log are left out. */
class ArchivedLogsTest {
    private static final Path ARCHIVES = Path.of("../tests/system/src/test/resources/compatibility");

    @ParameterizedTest
    @CsvSource({
        "0.1.0/clean, data",
        "0.1.0/killed, data",
        "0.2.0/sites, source/data",
        "0.2.0/sites, target/data",
        "0.3.0/sites, target/data",
        "0.4.0/sites, target/data",
        "0.4.0/secured-sites, east/data",
        "0.4.0/secured-sites, west/data",
        "0.5.0/stretched, 3/data",
        "0.5.0/stretched, 5/data"
    })
    void theLogReplaysFromItsFirstEntryToEachSnapshot(String archive, String node, @TempDir Path directory)
            throws IOException, InterruptedException {
        String file = ARCHIVES.resolve(archive + ".tar.gz").toString();
        Process tar = new ProcessBuilder("tar", "-xzf", file, "-C", directory.toString(), node + "/quorum").start();
        assertThat(tar.waitFor()).isZero();
        Path group = list(directory.resolve(node).resolve("quorum")).get(0);
        SortedMap<Long, ClusterImage> replayed = replay(group.resolve("current"));

        assertThat(list(group.resolve("sm")))
                .filteredOn(snapshot -> !snapshot.toString().endsWith(".md5"))
                .hasSize(2)
                .allSatisfy(snapshot -> {
                    String name = snapshot.toString();
                    long index = Long.parseLong(name.substring(name.lastIndexOf('_') + 1));
                    assertThat(replayed.get(index)).isEqualTo(SnapshotFile.decode(Files.readAllBytes(snapshot)));
                });
    }

    /** The image after each entry. */
    private static SortedMap<Long, ClusterImage> replay(Path log) throws IOException {
        SortedMap<Long, LogEntryProto> entries = new TreeMap<>();
        for (Path file : list(log)) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
            if (segment != null) {
                LogSegment.readSegmentFile(
                        file.toFile(),
                        segment.getStartEnd(),
                        SizeInBytes.valueOf("16MB"),
                        CorruptionPolicy.EXCEPTION,
                        null,
                        entry -> entries.put(entry.getIndex(), entry));
            }
        }
        assertThat(entries).hasSize(entries.lastKey().intValue() + 1);
        SortedMap<Long, ClusterImage> images = new TreeMap<>();
        ClusterImage image = ClusterImage.EMPTY;
        for (LogEntryProto entry : entries.values()) {
            ClusterDelta change = entry.hasStateMachineLogEntry()
                    ? MetadataStateMachine.decide(image, entry).delta()
                    : null;
            image = change == null ? image : ClusterImages.apply(image, change);
            images.put(entry.getIndex(), image);
        }
        return images;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
