// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaRequestsTest {
    private final List<Follower> followers = new ArrayList<>();
    private final SteppedBroker broker;

    ReplicaRequestsTest(@TempDir Path directory) throws IOException {
        // A follower's share is 1 MiB.
        broker = new SteppedBroker(
                directory, new MemoryLimits(96 << 20, 32 << 20), (context, permission, name) -> !context.peer()
                        .equals("broker9"));
        IntStream.range(0, 7).forEach(partition -> broker.fill(partition, 4, 100_000));
        broker.fill(7, 1, 100);
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        followers.forEach(follower -> follower.session.close());
        followers.forEach(Follower::drain);
        broker.close();
    }

    private final class Follower implements ReplicaRequests.Sink {
        final ReplicaSession session;
        final ReplicaFetchRequest.Builder request;
        final List<ReplicaFetchedPartition> answers = new ArrayList<>();
        final List<Runnable> unsent = new ArrayList<>();
        String end = "";

        Follower(int id) {
            request = ReplicaFetchRequest.newBuilder()
                    .setReplicaId(id)
                    .setBrokerEpoch(10 + id)
                    .setReplicaSecret(WireIds.toWire(new UUID(id, 3)));
            session = new ReplicaRequests(broker.path()).open(SteppedBroker.peer("broker" + id), this);
            followers.add(this);
        }

        Follower fetch(int from, int to, long fetchId) {
            request.clearPartitions();
            for (int i = from; i < to; i++) {
                request.addPartitionsBuilder()
                        .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                        .setPartition(i)
                        .setMaxBytes(450_000)
                        .setFetchId(fetchId);
            }
            session.fetch(request.build());
            broker.run();
            return this;
        }

        void drain() {
            while (!unsent.isEmpty()) {
                unsent.remove(0).run();
                broker.run();
            }
        }

        @Override
        public void send(ReplicaFetchResponse response, Runnable sent) {
            answers.addAll(response.getPartitionsList());
            unsent.add(sent);
        }

        @Override
        public void denied(Refusal refusal) {
            end = "denied";
        }

        @Override
        public void forged(String message) {
            end = "forged";
        }
    }

    @Test
    void aBacklogIsSentOneShareAtATimeInOrder() {
        Follower follower = new Follower(2).fetch(0, 7, 1);
        assertThat(follower.answers).hasSize(2);

        follower.drain();

        assertThat(follower.answers)
                .extracting(ReplicaFetchedPartition::getPartition)
                .containsExactly(0, 1, 2, 3, 4, 5, 6);
        assertThat(follower.answers).allMatch(answer -> answer.getBatches().size() > 400_000);
    }

    @Test
    void aBacklogDelaysNeitherAnotherFollowerNorAPartitionThatKeepsUp() {
        assertThat(new Follower(2).fetch(0, 8, 1).answers)
                .extracting(ReplicaFetchedPartition::getPartition)
                .containsExactly(0, 1, 7);
        assertThat(new Follower(3).fetch(0, 2, 1).answers).hasSize(2);
    }

    @Test
    void aQueuedFetchThatIsReplacedIsNeverAnswered() {
        Follower follower = new Follower(2).fetch(0, 3, 1).fetch(2, 3, 2);

        follower.drain();

        assertThat(follower.answers)
                .extracting(ReplicaFetchedPartition::getFetchId)
                .containsExactly(1L, 1L, 2L);
    }

    @Test
    void aWrongSecretEndsTheStreamAndReadsNothing() {
        Follower follower = new Follower(2);
        follower.request.setReplicaSecret(WireIds.toWire(new UUID(0, 0)));

        assertThat(follower.fetch(0, 1, 1).answers).isEmpty();
        assertThat(follower.end).isEqualTo("forged");
    }

    @Test
    void anotherIncarnationIsRefused() {
        Follower follower = new Follower(2);
        follower.request.setBrokerEpoch(11);
        follower.fetch(0, 1, 1).request.setBrokerEpoch(13);

        assertThat(follower.fetch(0, 1, 2).answers)
                .extracting(ReplicaFetchedPartition::getError)
                .containsExactly(ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH, ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH);
    }

    @Test
    void aCallerWithoutPermissionIsDenied() {
        assertThat(new Follower(9).fetch(0, 1, 1).end).isEqualTo("denied");
    }
}
