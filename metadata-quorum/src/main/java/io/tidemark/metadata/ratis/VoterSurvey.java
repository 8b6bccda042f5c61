// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.grpc.Status;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumMembers;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.tls.TlsFailures;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What other quorum nodes of this cluster reported about themselves.
 *
 * @param responses by the address that was asked; no entry for a node that did not respond or belongs to another
 *     cluster
 * @param refusals describes each node that is running but failed TLS or denied the request
 */
record VoterSurvey(Map<Endpoint, DescribeQuorumResponse> responses, List<String> refusals) {
    private static final Logger LOG = LoggerFactory.getLogger(VoterSurvey.class);

    /** Asks all other nodes in parallel, announcing this node's address. Blocks until all respond, fail or time out. */
    static VoterSurvey take(
            QuorumPeers peers, QuorumNodeConfig config, Collection<VoterAddress> nodes, long timeoutMs) {
        QuorumMember self = config.member();
        Map<Endpoint, CompletableFuture<DescribeQuorumResponse>> requests = new LinkedHashMap<>();
        for (VoterAddress node : nodes) {
            if (!node.grpc().equals(self.address().grpc())) {
                requests.computeIfAbsent(node.grpc(), address -> peers.announce(address, self, timeoutMs));
            }
        }
        Map<Endpoint, DescribeQuorumResponse> responses = new LinkedHashMap<>();
        List<String> refusals = new ArrayList<>();
        requests.forEach((address, request) -> {
            try {
                DescribeQuorumResponse response = request.get();
                if (response.getClusterId().equals(config.directory().clusterId())) {
                    responses.put(address, response);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException e) {
                LOG.trace("No response from the quorum node at {}", address, e);
                if (isRefusal(Status.fromThrowable(e))) {
                    refusals.add("the node at " + address + " is running but cannot be queried ("
                            + TlsFailures.describe(e) + ")");
                }
            }
        });
        return new VoterSurvey(responses, refusals);
    }

    private static boolean isRefusal(Status status) {
        return status.getCode() == Status.Code.UNAUTHENTICATED
                || status.getCode() == Status.Code.PERMISSION_DENIED
                || Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                        .anyMatch(SSLException.class::isInstance);
    }

    long newestGeneration() {
        return responses.values().stream()
                .mapToLong(DescribeQuorumResponse::getGeneration)
                .max()
                .orElse(0);
    }

    /** The nodes that responded at the address they claim as their own. */
    List<QuorumMember> verified() {
        List<QuorumMember> verified = new ArrayList<>();
        responses.forEach((address, response) -> {
            QuorumMember node = QuorumMembers.read(response.getSelf());
            if (node.address().grpc().equals(address)) {
                verified.add(node);
            }
        });
        return verified;
    }

    /** The voters that the responding nodes know. */
    List<QuorumMember> mentioned() {
        return responses.values().stream()
                .flatMap(response -> QuorumMembers.readAll(response).stream())
                .toList();
    }
}
