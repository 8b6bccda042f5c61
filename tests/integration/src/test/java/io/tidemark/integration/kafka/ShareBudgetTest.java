// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sessions with many partitions fill a broker's memory for share groups. */
@Tag("full")
@Timeout(180)
class ShareBudgetTest {
    private static final int PARTITIONS = 1_000;
    private static final long FITTING = Ledger.ofJvm().ceiling(Budget.SHARE) / (512L * PARTITIONS);

    private int sessions;

    @Test
    void newcomersGetTheReasonWhileAMemberContinuesAndTheMemoryReturns() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
                var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            Uuid topicId = ShareClients.create(admin, new NewTopic("jobs", 1, (short) 1));
            ShareClients.configure(admin, "workers");
            ShareClients.write(producer, "jobs", 0, 4);
            String address = cluster.kafkaAddress(1);
            try (ShareSocket member = new ShareSocket(address, "workers", "m", topicId);
                    ShareSocket late = new ShareSocket(address, "workers", "late", topicId)) {
                member.heartbeat("jobs");
                assertThat(member.acquire(2)).isEqualTo("0-1#1");
                try (ShareSocket large = new ShareSocket(address, "workers", "large", topicId)) {
                    for (int partitions = PARTITIONS; partitions > 0; partitions /= 10) {
                        while (open(large, partitions).errorCode() == 0) {
                            assertThat(sessions).isLessThan((int) FITTING + 50);
                        }
                    }
                    ShareFetchResponseData refused = open(late, 1);
                    assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
                    assertThat(refused.errorMessage()).contains("memory for share groups is full");

                    assertThat(member.acknowledge(ShareSocket.batch(0, 1, ShareSocket.ACCEPT)))
                            .isEqualTo(Errors.NONE);
                    assertThat(member.acquire(2)).isEqualTo("2-3#1");
                }
                Polling.await().until(() -> open(late, PARTITIONS).errorCode() == 0);
            }
            assertThat(cluster.faults()).isEmpty();
        }
    }

    private ShareFetchResponseData open(ShareSocket socket, int partitions) throws IOException {
        ShareFetchRequestData request =
                socket.request(0, 0).setMemberId("m" + sessions++).setShareSessionEpoch(0);
        for (int number = 1; number < partitions; number++) {
            request.topics()
                    .iterator()
                    .next()
                    .partitions()
                    .add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(number));
        }
        return socket.call(request);
    }
}
