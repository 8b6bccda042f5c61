// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static io.tidemark.metadata.ratis.QuorumNodeTest.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.DeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.remote.CommandParts;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Voters with 96 MiB of heap forget their history before it fills that heap. */
@Tag("full")
@Timeout(300)
class SmallHeapTest {
    private static final String BOTH = "broker,quorum";

    @Test
    void votersOutliveManyLargeTopicsThatAreDeletedAgain(@TempDir Path root) throws Exception {
        try (ProcessQuorum quorum = new ProcessQuorum(root, BOTH)) {
            quorum.awaitUnfenced(3);
            for (int round = 0; round < 250; round++) {
                CreateTopic topic = QuorumNodeTest.topic("topic-" + round, 1000, 1);
                CommandAnswer created = submit(quorum.client(), topic);
                assertThat(created.isOk())
                        .as("round %d: %s", round, created.message())
                        .isTrue();
                CommandAnswer deleted = submit(quorum.client(), new DeleteTopic(topic.topicId(), 0L));
                assertThat(deleted.isOk())
                        .as("round %d: %s", round, deleted.message())
                        .isTrue();
            }

            assertThat(quorum.processes()).allMatch(NodeProcess::isAlive);
        }
    }

    /** Ratis keeps every entry of its log's segments in memory, or at least its position. */
    @Test
    void theLogStaysShortAndAVoterThatMissedItCatchesUp(@TempDir Path root) throws Exception {
        try (ProcessQuorum quorum = new ProcessQuorum(root, BOTH)) {
            quorum.awaitUnfenced(3);
            RemoteMetadataClient client = quorum.client();
            int absent = quorum.someNode(false);
            quorum.process(absent).kill();

            while (client.image().index() < 15_000) {
                List<CompletableFuture<CommandAnswer>> answers = IntStream.range(0, 50)
                        .mapToObj(each -> client.submit(new AllocateProducerIds(1), 15_000)
                                .toCompletableFuture())
                        .toList();
                assertThat(answers).allMatch(answer -> answer.join().isOk());
            }
            assertThat(client.image().index() - firstIndex(root.resolve("node-" + client.controllerId())))
                    .isLessThan(10_000);

            quorum.start(absent, BOTH);
            quorum.awaitUnfenced(3);
            // From now on, a commit needs the voter that was absent.
            int other = IntStream.rangeClosed(1, 3)
                    .filter(id -> id != absent)
                    .findFirst()
                    .orElseThrow();
            quorum.process(other).kill();
            quorum.awaitUnfenced(2);
            commitAnEntryLargerThanASegment(client);
        }
    }

    private static void commitAnEntryLargerThanASegment(RemoteMetadataClient client) {
        List<ReplicaChange> moves = IntStream.range(0, 16_000)
                .mapToObj(number -> new ReplicaChange(new PartitionKey(new UUID(1, 1), number), List.of(1, 2, 3)))
                .toList();
        ReassignPartitions command = new ReassignPartitions(moves);
        assertThat(MetadataCodec.toProto(command, new CommandContext(-1, 0, 0, 0))
                        .getSerializedSize())
                .isBetween(384 << 10, CommandParts.ENTRY_MAX_BYTES - 2048);

        assertThat(submit(client, command).partitions()).hasSize(moves.size());
        assertThat(submit(client, new AllocateProducerIds(1)).isOk()).isTrue();
    }

    private static long firstIndex(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .mapToLong(name -> Long.parseLong(name.replaceFirst("\\D+(\\d+).*", "$1")))
                    .min()
                    .orElseThrow();
        }
    }
}
