// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Keeps a starting node out of a running cluster that is too old for a rolling upgrade, before it changes its data. */
public final class OlderNodes {
    private static final long RESPONSE_MS = 3_000;

    private OlderNodes() {}

    /**
     * Asks the other voters. Blocks until one reports a level at which nodes serve, or all have responded, failed or timed out.
     *
     * @throws QuorumStartException if the node must not start
     */
    public static void check(FormattedDirectory directory, List<VoterAddress> voters, NodeDialer dialer)
            throws QuorumStartException {
        List<VoterAddress> others = voters.stream()
                .filter(voter -> voter.nodeId() != directory.nodeId())
                .toList();
        if (others.isEmpty()) {
            return;
        }
        Collection<DescribeQuorumResponse> responses = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> served = new CompletableFuture<>();
        try (QuorumPeers peers = new QuorumPeers("quorum-releases-" + directory.nodeId(), dialer)) {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (VoterAddress voter : others) {
                calls.add(peers.describe(voter.grpc(), RESPONSE_MS).handle((response, silent) -> {
                    if (response != null && response.getClusterId().equals(directory.clusterId())) {
                        responses.add(response);
                        return isServed(response) && served.complete(null);
                    }
                    return false;
                }));
            }
            CompletableFuture.anyOf(served, CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)))
                    .join();
        }
        String refusal = refusal(List.copyOf(responses));
        if (refusal != null) {
            throw new QuorumStartException(refusal);
        }
    }

    /** Null if the node may start. A voter of level 12 that knows no controller may not have replayed its log yet. */
    static @Nullable String refusal(List<DescribeQuorumResponse> responses) {
        if (responses.stream().anyMatch(OlderNodes::isServed)) {
            return null;
        }
        return responses.stream()
                .filter(voter -> voter.getSupportedFeatureLevel() < FeatureLevel.OLDEST_SERVED
                        || (voter.getSupportedFeatureLevel() == FeatureLevel.OLDEST_SERVED
                                && voter.getFeatureLevel() > FeatureLevel.FIRST
                                && voter.getController().hasEndpoint()))
                .findFirst()
                .map(voter -> "cannot join the cluster: node " + voter.getNodeId()
                        + " runs an older release at feature level "
                        + FeatureLevel.of(voter.getFeatureLevel()) + ", and a rolling upgrade needs level "
                        + FeatureLevel.OLDEST_SERVED
                        + ". If the cluster is migrated already, stop that node. Otherwise this node can return to its previous release. To upgrade, "
                        + FeatureLevel.HOW_TO_MIGRATE)
                .orElse(null);
    }

    private static boolean isServed(DescribeQuorumResponse voter) {
        return voter.getFeatureLevel() >= FeatureLevel.OLDEST_SERVED;
    }
}
