// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Broker 1 of three. It had a lease and heard every peer until time 0. */
class IsolationTest {
    private final Isolation isolation = new Isolation();
    private final Set<Integer> exited = new TreeSet<>();
    private final Set<Integer> responding = new TreeSet<>();
    private List<VoterAddress> voters = List.of();
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowMs;

    IsolationTest() {
        for (int id = 1; id <= 3; id++) {
            UUID own = new UUID(1, id);
            apply(new RegisterBroker(
                    id,
                    own,
                    new Endpoint("host" + id, 9092),
                    "",
                    own,
                    -1,
                    false,
                    List.of(),
                    own,
                    RegisterBroker.NOT_OBSERVED,
                    FeatureLevel.LATEST,
                    0));
            apply(new ClusterCommand.UnfenceBroker(new ClusterCommand.BrokerLife(id, image.index())));
        }
        hear(2, 3);
    }

    private void apply(ClusterCommand command) {
        var decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 1, 0, 0));
        image = ClusterImages.apply(image, Objects.requireNonNull(decision.delta()));
    }

    private PartitionKey partition(Integer... replicas) {
        UUID id = new UUID(2, image.index());
        apply(new ClusterCommand.CreateTopic(
                "t" + image.index(), id, 1, replicas.length, new TreeMap<>(), List.of(List.of(replicas))));
        return new PartitionKey(id, 0);
    }

    private void hear(int... peers) {
        for (int peer : peers) {
            isolation.onFetchFrom(peer, nowMs);
            isolation.onServedBy(peer, nowMs);
        }
    }

    private Withdrawal after(long durationMs, boolean hasLease, int... heard) {
        for (long endMs = nowMs + durationMs; nowMs <= endMs; nowMs += 100) {
            hear(heard);
            isolation.update(
                    image,
                    1,
                    hasLease,
                    new Isolation.Peers(
                            voters,
                            peer -> exited.contains(peer.brokerId()),
                            peer -> responding.contains(peer.brokerId())),
                    nowMs);
        }
        return isolation.withdrawal();
    }

    @Test
    void withoutLeaseAndFollowersItWithdrawsAndNamesTheReplicaThatWouldBeElected() {
        PartitionKey led = partition(1, 3, 2);
        PartitionKey followed = partition(2, 1, 3);
        PartitionKey foreign = partition(2, 3);

        assertThat(after(Isolation.SILENCE_MS - 200, false).isEmpty()).isTrue();
        Withdrawal withdrawal = after(200, false);

        assertThat(withdrawal).isEqualTo(new Withdrawal(Map.of(led, 3), Set.of(followed), true));
        assertThat(withdrawal.covers(foreign)).isFalse();
    }

    @Test
    void itKeepsAPartitionThatNobodyElseCanLead() {
        PartitionKey replicated = partition(1, 2, 3);
        PartitionKey single = partition(1);

        Withdrawal withdrawal = after(60_000, false);

        assertThat(withdrawal.covers(replicated)).isTrue();
        assertThat(withdrawal.covers(single)).isFalse();
        assertThat(withdrawal.leadsNothing()).isFalse();
    }

    @Test
    void aLeaseOrItsFollowersKeepItServing() {
        partition(1, 2, 3);

        assertThat(after(60_000, true).isEmpty()).isTrue();
        assertThat(after(60_000, false, 2, 3).isEmpty()).isTrue();
    }

    @Test
    void peersWhoseProcessesHaveEndedCannotHaveTakenOver() {
        partition(1, 2, 3);
        partition(2, 1, 3);
        exited.addAll(List.of(2, 3));

        assertThat(after(60_000, false).isEmpty()).isTrue();
    }

    @Test
    void itServesWhileTheSilentVotersAreNoMajority() {
        voters = VoterAddress.parse("1@host1:9093:9092,2@host2:9093:9092,3@host3:9093:9092");
        partition(1, 2, 3);
        partition(3, 1, 2);
        assertThat(after(60_000, false, 2).isEmpty())
                .as("one voter still fetches")
                .isTrue();
        assertThat(after(60_000, false).isEmpty()).as("both are silent").isFalse();
        exited.add(2);
        assertThat(after(60_000, false).isEmpty()).as("one has exited").isTrue();
    }

    @Test
    void votersThatAreNoBrokersCountUnlessTheyRespondOrHaveExited() {
        voters = VoterAddress.parse("7@host7:9093:9092,8@host8:9093:9092,9@host9:9093:9092");
        partition(1, 2, 3);
        exited.add(7);
        assertThat(after(60_000, false, 2).isEmpty()).isFalse();
        responding.add(8);
        assertThat(after(60_000, false, 2).isEmpty()).isTrue();
    }

    @Test
    void withAFollowerOnItsSideItFirstWaitsForANewController() {
        PartitionKey split = partition(1, 2, 3);
        partition(1, 2);

        assertThat(after(Isolation.GRACE_MS - 200, false, 2).isEmpty()).isTrue();
        assertThat(after(200, false, 2).led()).isEqualTo(Map.of(split, 3));
    }

    @Test
    void aPausedProcessFirstReadsTheFetchesThatArrivedMeanwhile() {
        partition(1, 2, 3);
        nowMs = 60_000;

        assertThat(after(Isolation.ALONE_GRACE_MS - 200, false).isEmpty()).isTrue();
    }

    @Test
    void itServesAgainOnceItsFollowersOrItsLeaseReturn() {
        partition(1, 2, 3);

        assertThat(after(10_000, false).isEmpty()).isFalse();
        assertThat(after(0, false, 2, 3).isEmpty()).isTrue();
        assertThat(after(10_000, false).isEmpty()).isFalse();
        assertThat(after(0, true).isEmpty()).isTrue();
    }
}
