// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SetListeners;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.ErrorCode;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ListenerRegistrationTest {
    private final TestCluster cluster = DemotingTest.partition(1, 0, 1);

    private static SortedMap<String, Endpoint> kafka(int port) {
        return new TreeMap<>(Map.of(BrokerListeners.KAFKA, new Endpoint("host", port)));
    }

    private ErrorCode outcome(SetListeners command) {
        return ClusterController.decide(cluster.image, command, new CommandContext(cluster.image.index() + 1, 0, 0, 0))
                .answer()
                .error();
    }

    @Test
    void aBrokerSetsChangesAndWithdrawsItsOwnAddress() {
        cluster.ok(new SetListeners(cluster.life(0), kafka(1)));
        cluster.ok(new SetListeners(cluster.life(0), kafka(2)));
        assertThat(BrokerListeners.of(cluster.image, 0)).isEqualTo(kafka(2));
        assertThat(BrokerListeners.of(cluster.image, 1)).isEmpty();

        cluster.ok(new SetListeners(cluster.life(0), new TreeMap<>()));
        assertThat(cluster.image.rows(BrokerListeners.TABLE)).isEmpty();
    }

    @Test
    void anEarlierIncarnationAndAnInvalidAddressAreRefused() {
        BrokerLife earlier = new BrokerLife(0, cluster.life(0).brokerEpoch() - 1);
        assertThat(outcome(new SetListeners(earlier, kafka(1)))).isEqualTo(ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH);
        assertThat(outcome(new SetListeners(cluster.life(0), kafka(0))))
                .isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
    }
}
