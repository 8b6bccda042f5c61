// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.Endpoint;
import io.tidemark.v1.QuorumVoter;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Five dedicated voters, 1 to 5, and the brokers 6 to 8. A node's port is its id. */
class CutOffNodesTest {
    private static final List<QuorumVoter> VOTERS = IntStream.rangeClosed(1, 5)
            .mapToObj(id -> QuorumVoter.newBuilder()
                    .setNodeId(id)
                    .setAddress("host:" + id)
                    .build())
            .toList();
    private static final DescribeClusterResponse CLUSTER = DescribeClusterResponse.newBuilder()
            .addBrokers(broker(6, true))
            .addBrokers(broker(7, true))
            .addBrokers(broker(8, false))
            .build();

    private static BrokerDescription.Builder broker(int id, boolean fenced) {
        return BrokerDescription.newBuilder()
                .setBrokerId(id)
                .setFenced(fenced)
                .setEndpoint(Endpoint.newBuilder().setHost("host").setPort(id));
    }

    @Test
    void nodesThatRespondWithoutAControllerAreNamedAndStoppedOnesAreNot() {
        QuorumHealth quorum = new QuorumHealth(true, VOTERS, Set.of(1, 2, 3));

        assertThat(quorum.cutOff(CLUSTER, node -> node.port() == 4 || node.port() == 6))
                .extracting(Finding::resource)
                .containsExactly(Resource.broker(6), Resource.voter(4));
    }

    @Test
    void nobodyIsBlamedWhileTheQuorumIsDown() {
        assertThat(new QuorumHealth(false, VOTERS, Set.of()).cutOff(CLUSTER, node -> true))
                .isEmpty();
    }
}
