// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.control.HealthReport;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node of another cluster listens at the address of a former voter. */
@Timeout(90)
@Tag("ci")
class ReusedAddressTest {
    @Test
    void aBrokerThatLooksForItsControllerTakesNoAnswerFromAnotherCluster(@TempDir Path root) throws Exception {
        List<Endpoint> free = FreeEndpoints.take(2);
        VoterAddress reused = new VoterAddress(2, free.get(0), free.get(1));
        DirectoryFormat.format(root.resolve("other"), "another-cluster", 2);
        QuorumNodeConfig other = QuorumNodeConfig.of(DirectoryFormat.open(root.resolve("other")), List.of(reused));
        try (TestVoter stranger = TestVoter.start(other.withReserve(1 << 16));
                TestQuorum quorum = new TestQuorum(root, 1);
                RemoteMetadataClient client = RemoteMetadataClient.connect(
                        TestQuorum.CLUSTER,
                        List.of(quorum.grpcEndpoints().get(0), reused.grpc()),
                        NodeDialer.PLAINTEXT)) {
            quorum.startAll();
            Await.until("the client has an image", () -> client.image().index() >= 0);
            quorum.kill(1);
            Await.until("the client has lost the controller", () -> client.controllerId() < 0);

            var beat = client.heartbeat(new Heartbeat(new BrokerLife(7, 1), 0, false, false, HealthReport.NONE));
            var command = client.submit(new AllocateProducerIds(1), 60_000);
            quorum.startAll();

            assertThat(beat.toCompletableFuture().join().error()).isEqualTo(ErrorCode.ERROR_CODE_BROKER_NOT_REGISTERED);
            assertThat(command.toCompletableFuture().join().error()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
            assertThat(stranger.node().view().clusterId()).isEqualTo("another-cluster");
        }
    }
}
