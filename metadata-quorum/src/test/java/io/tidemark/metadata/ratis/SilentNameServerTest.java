// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.names.PeerAddresses;
import io.tidemark.v1.ErrorCode;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The voters listen on another address than the system gives their name, so a lookup that bypasses the test's fails. */
@Isolated
@Timeout(120)
@Tag("ci")
class SilentNameServerTest {
    private static final String HOST = "localhost";
    private static final String ADDRESS = "127.0.0.2";

    private volatile CompletableFuture<Boolean> responds = CompletableFuture.completedFuture(true);

    @Test
    void theQuorumReplacesItsControllerAndTakesBackAVoter(@TempDir Path root) throws Exception {
        PeerAddresses system = PeerAddresses.replace(new PeerAddresses(host -> {
            responds.join();
            return InetAddress.getAllByName(ADDRESS);
        }));
        try (TestQuorum quorum = named(new TestQuorum(root))) {
            quorum.startAll();
            int first = quorum.awaitController();
            Endpoint raft = quorum.addresses().get(first - 1).raft();
            responds = new CompletableFuture<>();
            assertThat(ProcessProbe.isRefused(raft)).isFalse();

            quorum.kill(first);
            Await.until("the probe is refused", () -> ProcessProbe.isRefused(raft));
            var answer = quorum.client().submit(new AllocateProducerIds(1), 60_000);
            assertThat(answer.toCompletableFuture().join().error()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);

            quorum.start(first);
            Await.until("the voter replicates", () -> quorum.replicating().contains(first));
        } finally {
            responds.complete(true);
            PeerAddresses.replace(system);
        }
    }

    private static TestQuorum named(TestQuorum quorum) {
        for (VoterAddress voter : List.copyOf(quorum.addresses())) {
            quorum.move(
                    voter.nodeId(),
                    new Endpoint(HOST, voter.raft().port()),
                    new Endpoint(HOST, voter.grpc().port()));
        }
        return quorum.tuned(config ->
                config.withRaftListen(new Endpoint(ADDRESS, config.self().raft().port())));
    }
}
