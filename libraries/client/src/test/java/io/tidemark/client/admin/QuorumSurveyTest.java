// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.ControllerHint;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.VoterReplication;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client knows only node 1 at first. */
class QuorumSurveyTest {
    private final Map<Integer, DescribeQuorumResponse.Builder> views = new ConcurrentHashMap<>();
    private final FakeCluster cluster = new FakeCluster(
            3,
            (id, server) -> server.addService(new ControllerServiceGrpc.ControllerServiceImplBase() {
                @Override
                public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> out) {
                    out.onNext(views.getOrDefault(id, view(-1, 1))
                            .clone()
                            .setNodeId(id)
                            .build());
                    out.onCompleted();
                }
            }));
    private final Admin admin = Admin.create(ClientConfig.of(cluster.address(1).toString()));

    @AfterEach
    void close() {
        admin.close();
        cluster.close();
    }

    private static DescribeQuorumResponse.Builder view(int leader, int term, boolean... replicating) {
        DescribeQuorumResponse.Builder view = DescribeQuorumResponse.newBuilder()
                .setClusterId("c")
                .setTerm(term)
                .setController(ControllerHint.newBuilder().setNodeId(leader));
        for (boolean each : replicating) {
            view.addReplication(VoterReplication.newBuilder().setReplicating(each));
        }
        return view;
    }

    @Test
    void aNodeWithoutALeaderIsOverruledAndNoLongerAskedFirst() {
        views.put(3, view(3, 2));
        assertThat(admin.describeQuorum().getNodeId()).isEqualTo(3);

        views.put(1, view(3, 2));
        assertThat(admin.describeQuorum().getNodeId()).isEqualTo(3);
    }

    @Test
    void aDeposedLeaderThatHasLostItsMajorityIsOverruled() {
        views.put(1, view(1, 1, true, false, false));
        views.put(2, view(2, 2, false, true, true));

        assertThat(admin.checkQuorum().getNodeId()).isEqualTo(2);
    }

    @Test
    void neitherAnOlderTermNorAnotherClusterHidesALostQuorum() {
        views.put(1, view(-1, 5));
        views.put(2, view(2, 4));
        views.put(3, view(3, 9).setClusterId("other"));

        assertThat(admin.checkQuorum().getController().getNodeId()).isEqualTo(-1);
    }
}
