// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.Sites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Brokers 0 and 1 are in the east, and 2 and 3 in the west. Brokers 0 and 2 are also voters. */
class SiteHandoverTest {
    private static final int EAST = 0;
    private static final int WEST = 2;
    private static final int THIRD = 9;

    private final TestCluster cluster = new TestCluster();
    private String primary = "east";
    private SiteHandover handover = new SiteHandover(THIRD, 1_000);
    private long nowMs;

    @BeforeEach
    void start() {
        for (int id = 0; id < 4; id++) {
            cluster.start(id, id < 2 ? "east" : "west");
        }
        cluster.upgraded().ok(new SetVoterRacks(new TreeMap<>(Map.of(EAST, "east", WEST, "west", THIRD, ""))));
        cluster.ok(new CreateTopic(
                "orders",
                TestCluster.TOPIC,
                1,
                4,
                TestCluster.configs("min.insync.replicas", "2"),
                List.of(List.of(0, 1, 2, 3))));
    }

    private ClusterImage image() {
        ClusterImage plain = cluster.image;
        return new ClusterImage(
                plain.index(),
                plain.clusterId(),
                plain.brokers(),
                plain.topics(),
                plain.topicIds(),
                primary.isEmpty()
                        ? plain.clusterConfigs()
                        : plain.clusterConfigs().plus(Sites.PRIMARY_RACK, primary),
                plain.nextProducerId(),
                plain.featureLevel(),
                plain.tables());
    }

    /** The handovers of the next seconds, none of which succeeds. */
    private List<String> run(int seconds, Integer... ready) {
        ClusterImage image = image();
        List<String> handovers = new ArrayList<>();
        for (int second = 0; second < seconds; second++, nowMs += 1_000) {
            handover.successor(image, () -> Set.of(ready), nowMs)
                    .ifPresent(voter -> handovers.add(voter + " at " + nowMs / 1_000));
        }
        return handovers;
    }

    private OptionalInt arbiter(Integer... timedOut) {
        return handover.arbiter(image(), List.of(timedOut), () -> Set.of(EAST, WEST, THIRD), nowMs);
    }

    private void leaveOnlyTheWestInSync() {
        cluster.fence(0, 1);
        cluster.unfence(0);
        cluster.unfence(1);
    }

    @Test
    void theThirdVoterPrefersThePrimarySiteAndThenTriesTheOther() {
        assertThat(run(6, EAST, WEST)).containsExactly("0 at 2", "2 at 3");
    }

    @Test
    void withoutAReadyVoterOrAPrimarySiteTheControllerStays() {
        assertThat(run(60)).isEmpty();
        primary = "";
        assertThat(run(60, EAST, WEST)).isEmpty();
    }

    @Test
    void theControllerStaysInThePrimarySiteUntilThatChanges() {
        handover = new SiteHandover(EAST, 1_000);
        assertThat(run(60, WEST, THIRD)).isEmpty();
        primary = "west";
        assertThat(run(11, WEST, THIRD)).containsExactly("2 at 70");
    }

    @Test
    void theControllerReturnsOnlyOnceThePrimarySiteCouldWriteAlone() {
        handover = new SiteHandover(WEST, 1_000);
        leaveOnlyTheWestInSync();
        assertThat(run(60, EAST, THIRD)).isEmpty();
        cluster.alterIsr(2, 3, 1);
        assertThat(run(60, EAST, THIRD)).as("one replica is below the minimum").isEmpty();
        cluster.alterIsr(2, 3, 1, 0);
        assertThat(run(11, EAST, THIRD)).containsExactly("0 at 130");
    }

    @Test
    void theControllerLeavesAPrimarySiteThatCouldNotWriteAlone() {
        handover = new SiteHandover(EAST, 1_000);
        cluster.fence(1);
        assertThat(run(11, WEST, THIRD)).containsExactly("2 at 10");
    }

    @Test
    void aSiteThatCouldNotWriteAloneLeavesTheFencingOfTheOtherToTheThirdVoter() {
        handover = new SiteHandover(EAST, 1_000);
        assertThat(arbiter(2, 3)).as("both sites are intact").isEmpty();
        assertThat(arbiter()).isEmpty();
        cluster.fence(1);
        assertThat(arbiter(2)).hasValue(THIRD);
    }

    @Test
    void aSilentBrokerOfTheControllersSiteCountsAsFailed() {
        handover = new SiteHandover(EAST, 1_000);
        assertThat(arbiter(1)).isEmpty();
        assertThat(arbiter(1, 2, 3)).hasValue(THIRD);
    }

    @Test
    void theControllerFencesAfterAFailedHandoverToTheThirdVoter() {
        handover = new SiteHandover(EAST, 1_000);
        cluster.fence(1);
        assertThat(arbiter(2)).hasValue(THIRD);
        assertThat(arbiter(2, 3)).isEmpty();
        nowMs += 60_000;
        assertThat(arbiter(2, 3)).isEmpty();
    }

    @Test
    void theThirdVoterAndTheBetterSiteFenceAtOnce() {
        cluster.fence(1);
        assertThat(arbiter(2, 3)).isEmpty();
        handover = new SiteHandover(WEST, 1_000);
        assertThat(arbiter(0)).isEmpty();
    }

    @Test
    void theThirdVoterPrefersTheSiteThatCouldWriteAlone() {
        cluster.fence(1);
        assertThat(run(6, EAST, WEST)).containsExactly("2 at 2", "0 at 3");
    }

    @Test
    void ifNeitherSiteCouldWriteAloneThePrimaryKeepsTheController() {
        handover = new SiteHandover(EAST, 1_000);
        cluster.fence(1, 3);
        assertThat(run(60, WEST, THIRD)).isEmpty();
        handover = new SiteHandover(WEST, 1_000);
        assertThat(run(11, EAST, THIRD)).containsExactly("0 at 70");
    }

    @Test
    void theControllerLeavesAPrimarySiteThatIsBehind() {
        handover = new SiteHandover(EAST, 1_000);
        leaveOnlyTheWestInSync();
        assertThat(run(3, WEST, THIRD)).containsExactly("2 at 2");
    }

    @Test
    void theThirdVoterStaysRatherThanHandOverToASiteThatIsBehind() {
        leaveOnlyTheWestInSync();
        assertThat(run(60, EAST)).isEmpty();
    }

    @Test
    void aVoterWhoseBrokerIsDemotedOrFencedIsSkipped() {
        cluster.ok(new SetDemotion(cluster.life(EAST), new Demotion(Demotion.State.UNREACHABLE, 1)));
        cluster.fence(WEST);
        assertThat(run(60, EAST, WEST)).isEmpty();
    }

    @Test
    void aFlappingLinkMovesNothing() {
        handover = new SiteHandover(WEST, 1_000);
        for (int flap = 0; flap < 10; flap++) {
            assertThat(run(9, EAST, THIRD)).isEmpty();
            assertThat(run(1, THIRD)).isEmpty();
        }
    }

    @Test
    void repeatedReturnsBackOffButTheThirdVoterKeepsTrying() {
        assertThat(run(40, EAST)).containsExactly("0 at 2", "0 at 7", "0 at 17", "0 at 27", "0 at 37");
        handover = new SiteHandover(WEST, 1_000);
        nowMs = 0;
        assertThat(run(200, EAST)).containsExactly("0 at 10", "0 at 21", "0 at 32", "0 at 52", "0 at 92", "0 at 172");
    }
}
