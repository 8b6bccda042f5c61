// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks the voters which feature level their software supports. A voter below the cluster's level could no longer read
 * the log, and one that does not respond may be such a voter. Thread-safe.
 */
final class VoterFeatures implements AutoCloseable {
    private static final long ANSWER_MS = 3000;
    private static final int SILENT = 0;

    private final String clusterId;
    private final int nodeId;
    private final QuorumPeers peers;

    VoterFeatures(String clusterId, int nodeId, NodeDialer dialer) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.peers = new QuorumPeers("quorum-features-" + nodeId, dialer);
    }

    /** What the voters support. */
    CompletableFuture<Supported> ask(List<QuorumMember> voters, long timeoutMs) {
        CompletableFuture<SortedMap<Integer, Integer>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (QuorumMember voter : voters) {
            CompletableFuture<Integer> level = levelOf(voter, Math.min(timeoutMs, ANSWER_MS));
            all = all.thenCombine(level, (levels, known) -> {
                levels.put(voter.nodeId(), known);
                return levels;
            });
        }
        return all.thenApply(Supported::new);
    }

    private CompletableFuture<Integer> levelOf(QuorumMember voter, long timeoutMs) {
        if (voter.nodeId() == nodeId) {
            return CompletableFuture.completedFuture(FeatureLevel.LATEST);
        }
        return peers.describe(voter.address().grpc(), timeoutMs)
                .thenApply(answer -> levelIn(answer, clusterId, voter.nodeId()))
                .exceptionally(silent -> SILENT);
    }

    /** Another node may have taken the address of a voter that has stopped. */
    static int levelIn(DescribeQuorumResponse answer, String clusterId, int voterId) {
        return answer.getClusterId().equals(clusterId) && answer.getNodeId() == voterId
                ? FeatureLevel.of(answer.getSupportedFeatureLevel())
                : SILENT;
    }

    @Override
    public void close() {
        peers.close();
    }

    /**
     * What the voters support.
     *
     * @param levels highest level by node id; {@link #SILENT} for one that did not answer
     */
    record Supported(SortedMap<Integer, Integer> levels) {
        /** The highest level that all voters that answered and all registered brokers support. */
        int withBrokers(ClusterImage image) {
            int highest = FeatureLevel.LATEST;
            for (int level : levels.values()) {
                highest = level == SILENT ? highest : Math.min(highest, level);
            }
            for (BrokerImage broker : image.brokers().values()) {
                highest = Math.min(highest, broker.supportedLevel());
            }
            // A broker that was absent during the migration is registered with a lower level.
            return Math.max(highest, image.featureLevel());
        }

        /** Proposes the level if the voters support it; 0 stands for the highest that all nodes do. */
        CompletionStage<CommandAnswer> upgrade(
                ClusterImage image, int level, Function<ClusterCommand, CompletionStage<CommandAnswer>> propose) {
            int wanted = level == 0 ? withBrokers(image) : level;
            String problem = Migration.isNeeded(image)
                    ? "the cluster has not been migrated yet; " + FeatureLevel.HOW_TO_MIGRATE
                    : problem(wanted);
            return problem == null
                    ? propose.apply(new ClusterCommand.UpgradeFeatures(wanted))
                    : CompletableFuture.completedFuture(
                            CommandAnswer.failed(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL, problem, -1));
        }

        /** A one-line reason why the level cannot be enabled; null if it can. */
        @Nullable
        String problem(int level) {
            List<Integer> silent = new ArrayList<>();
            List<Integer> behind = new ArrayList<>();
            levels.forEach((voter, supported) -> {
                if (supported == SILENT) {
                    silent.add(voter);
                } else if (supported < level) {
                    behind.add(voter);
                }
            });
            if (!silent.isEmpty()) {
                return "voters " + silent + " do not answer: start them, so that their feature level can be checked";
            }
            return behind.isEmpty()
                    ? null
                    : "voters " + behind + " do not support feature level " + level + ": upgrade them first";
        }
    }
}
