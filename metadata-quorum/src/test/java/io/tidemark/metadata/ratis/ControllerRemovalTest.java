// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.QuorumVoter;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controller's successor removes it, within the caller's one request. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("ci")
class ControllerRemovalTest {
    @Test
    void throughAFollower(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            assertRemoves(quorum, quorum.awaitController(), quorum.anyFollower());
        }
    }

    @Test
    @Tag("full")
    void downToOneVoter(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            for (int round = 0; round < 2; round++) {
                int controller = quorum.awaitController();
                assertRemoves(quorum, controller, controller);
                quorum.stop(controller);
            }

            assertThat(quorum.node(quorum.awaitController()).view().voters()).hasSize(1);
            assertThat(quorum.fatal()).isEmpty();
        }
    }

    static void assertRemoves(TestQuorum quorum, int controller, int via) throws InterruptedException {
        Endpoint grpc = quorum.grpcEndpoints().get(via - 1);
        ManagedChannel channel = ManagedChannelBuilder.forAddress(grpc.host(), grpc.port())
                .usePlaintext()
                .build();
        try {
            ChangeQuorumResponse response = ControllerServiceGrpc.newBlockingStub(channel)
                    .changeQuorum(ChangeQuorumRequest.newBuilder()
                            .setRemove(controller)
                            .build());

            assertThat(response.getError()).as(response.getErrorMessage()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
            assertThat(response.getVotersList())
                    .extracting(QuorumVoter::getNodeId)
                    .doesNotContain(controller)
                    .contains(response.getController().getNodeId());
        } finally {
            channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
    }
}
