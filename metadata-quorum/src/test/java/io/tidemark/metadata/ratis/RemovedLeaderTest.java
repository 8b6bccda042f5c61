// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.remote.QuorumMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A voter that is elected during its own removal commits that removal as the leader. It then stays open for one election
 * timeout, and requests can still reach it.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("ci")
class RemovedLeaderTest {
    @Test
    @Tag("full")
    void reopensAfterALateWrite(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            int removed = removeLeader(quorum);
            QuorumDivision division = quorum.node(removed).division();

            Future<?> call = start(() -> division.submit(new byte[0], division.nextCallId()));

            assertRejoins(quorum, removed, call);
        }
    }

    @Test
    @Tag("full")
    void reopensAfterALateLeadershipTransfer(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            int removed = removeLeader(quorum);
            QuorumDivision division = quorum.node(removed).division();

            Future<?> call = start(() -> division.transferLeadership(
                    QuorumIdentity.peerId(division.voters().get(0)), 1000));

            assertRejoins(quorum, removed, call);
        }
    }

    @Test
    @Tag("full")
    void shutsDownGracefullyRightAfterTheRemoval(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            QuorumNode node = quorum.node(removeLeader(quorum));

            Future<?> stop = start(() -> {
                node.close();
                return null;
            });

            Await.until("the node has stopped", stop::isDone);
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    @Test
    void releasesItsDirectoryIfItIsStoppedWhileItReopens(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            List<RaftLog> first = new ArrayList<>();
            for (int id : quorum.runningIds()) {
                first.add(quorum.node(id).division().log());
            }
            int removed = removeLeader(quorum);
            QuorumDivision division = quorum.node(removed).division();
            Await.until("the voter reopens", () -> isReopening() || hasAnotherLog(division, first));

            quorum.kill(removed);

            assertThat(isReopening()).isFalse();
            quorum.start(removed);
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    private static boolean isReopening() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals(QuorumNode.class.getName())
                        && frame.getMethodName().equals("reopen"));
    }

    private static boolean hasAnotherLog(QuorumDivision division, List<RaftLog> first) {
        try {
            return !first.contains(division.log());
        } catch (IOException | IllegalStateException starting) {
            return false;
        }
    }

    /** Bypasses the controller, which would hand over first. */
    private static int removeLeader(TestQuorum quorum) {
        int leader = quorum.awaitController();
        QuorumDivision division = quorum.node(leader).division();
        List<QuorumMember> voters = division.voters();
        List<QuorumMember> others =
                voters.stream().filter(voter -> voter.nodeId() != leader).toList();
        assertThat(division.setVoters(voters, others).join().isSuccess()).isTrue();
        return leader;
    }

    private static Future<?> start(Callable<Future<?>> call) {
        FutureTask<?> task = new FutureTask<>(call);
        Thread thread = new Thread(task, "late-request");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private static void assertRejoins(TestQuorum quorum, int removed, Future<?> call) {
        Await.until("the call returns", () -> call.isDone() || !quorum.fatal().isEmpty());
        assertThat(quorum.fatal()).isEmpty();
        quorum.add(removed);
        quorum.awaitEqualImages(QuorumNodeTest.submit(quorum.client(), new AllocateProducerIds(1))
                .index());
        assertThat(quorum.fatal()).isEmpty();
    }
}
