// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class DiagnosticsTest {
    private final TidemarkException noMetadata =
            new TidemarkException(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, "no metadata yet", Outcome.NOT_WRITTEN);

    @Test
    void noCheckPassesOnANodeThatKnowsTheQuorumButNoTopicsYet() {
        Diagnostics diagnostics = withoutMetadata(1);

        assertThatThrownBy(() -> diagnostics.stopBlockers(2)).isSameAs(noMetadata);
        assertThatThrownBy(diagnostics::health).isSameAs(noMetadata);
    }

    @Test
    void aNodeThatStartedWithoutAQuorumReportsThat() {
        Diagnostics diagnostics = withoutMetadata(-1);

        assertThat(diagnostics.stopBlockers(2)).extracting(Finding::code).containsExactly(FindingCode.QUORUM_NO_LEADER);
        assertThat(diagnostics.health()).extracting(Finding::code).contains(FindingCode.QUORUM_NO_LEADER);
    }

    private Diagnostics withoutMetadata(int controllerId) {
        DescribeQuorumResponse.Builder quorum = DescribeQuorumResponse.newBuilder();
        quorum.getControllerBuilder().setNodeId(controllerId);
        for (int id = 1; id <= 3; id++) {
            quorum.addVotersBuilder().setNodeId(id).setAddress("localhost:" + id);
            quorum.addReplicationBuilder().setNodeId(id).setReplicating(true);
        }
        return new Diagnostics((Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "checkQuorum" -> quorum.build();
                    case "describeCluster" -> DescribeClusterResponse.getDefaultInstance();
                    case "describeTopics" -> throw noMetadata;
                    default -> throw new UnsupportedOperationException(method.getName());
                }));
    }
}
