// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.VoterRacks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real voters in three sites. */
@Tag("ci")
class SiteQuorumTest {
    private static final String APPEND = "RaftServerImpl.appendEntries";
    private static final String VOTE = "RaftServerImpl.requestVote";
    private static final String TAKE_OVER = "RaftServerImpl.startLeaderElection";
    private static final int EAST = 1;
    private static final int WEST = 2;
    private static final int THIRD = 3;

    private final List<TestBroker> brokers = new ArrayList<>();

    @AfterEach
    void release() {
        List.of(APPEND, VOTE, TAKE_OVER).forEach(CodeInjectionForTesting::remove);
        brokers.forEach(TestBroker::close);
    }

    /** The quorum is idle, so the logs are equal and only the pre-vote protects the controller. */
    @Test
    void aVoterThatCannotReachTheControllerDoesNotDeposeItThroughTheThird(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root).tuned(config -> config.withElectionTimeout(1000, 1500))) {
            quorum.startAll();
            int controller = quorum.awaitController();
            int cutOff = quorum.anyFollower();
            long term = quorum.node(controller).view().term();
            AtomicInteger requestsToThird = new AtomicInteger();

            for (String request : List.of(APPEND, VOTE)) {
                CodeInjectionForTesting.put(request, (receiver, sender, args) -> {
                    if (Set.of(controller, cutOff).containsAll(List.of(nodeId(receiver), nodeId(sender)))) {
                        throw new IllegalStateException("the link is cut");
                    }
                    requestsToThird.addAndGet(nodeId(sender) == cutOff ? 1 : 0);
                    return true;
                });
            }
            // One of them may be the question for the last entry, which a new follower asks.
            Await.until("three candidacies", () -> requestsToThird.get() > 3);
            release();

            assertThat(quorum.awaitController()).isEqualTo(controller);
            assertThat(quorum.runningIds())
                    .allMatch(id -> quorum.node(id).view().term() == term);
        }
    }

    @Test
    @Tag("full")
    void theControllerLeavesTheThirdSiteAndKeepsLeadingWhileASuccessorFails(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root)) {
            quorum.start(EAST, "east");
            quorum.start(WEST, "west");
            quorum.start(THIRD, "third");
            for (int id = 10; id < 14; id++) {
                brokers.add(
                        new TestBroker(id, quorum).in(id < 12 ? "east" : "west").join());
            }
            Await.until("the third voter leads and knows the racks", () -> {
                quorum.node(quorum.awaitController())
                        .endpoint()
                        .transferLeadership(THIRD, 2000)
                        .toCompletableFuture()
                        .join();
                return quorum.awaitController() == THIRD
                        && VoterRacks.all(quorum.node(THIRD).image()).values().containsAll(List.of("east", "west"));
            });
            long term = quorum.node(THIRD).view().term();
            AtomicInteger failures = new AtomicInteger();
            CodeInjectionForTesting.put(TAKE_OVER, (receiver, sender, args) -> {
                failures.incrementAndGet();
                throw new IllegalStateException("the request is lost");
            });

            QuorumNodeTest.submit(
                    quorum.client(), new AlterConfigs(List.of(new ConfigChange(null, Sites.PRIMARY_RACK, "east"))));

            Await.until("a handover has failed", () -> failures.get() > 0);
            Await.holdsFor(
                    2000, "the third voter leads", () -> quorum.node(THIRD).isController());
            assertThat(quorum.node(THIRD).view().term()).isEqualTo(term);

            CodeInjectionForTesting.remove(TAKE_OVER);
            Await.until("the primary site has the controller", () -> quorum.activeController() == EAST);

            quorum.node(EAST)
                    .endpoint()
                    .transferLeadership(THIRD, 2000)
                    .toCompletableFuture()
                    .join();
            quorum.kill(EAST);
            Await.until("the other site has the controller", () -> quorum.activeController() == WEST);
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    private static int nodeId(Object peer) {
        String id = String.valueOf(peer);
        return Integer.parseInt(id.substring(0, id.indexOf('-')));
    }
}
