// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.VoterAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeLayoutTest {
    private static final List<VoterAddress> VOTERS =
            List.of(NodeLayout.voter(1, "a", 9093, 9092), NodeLayout.voter(2, "b", 9095, 9094));

    @Test
    void aNodeVotesOnlyIfItIsListed() throws ConfigException {
        assertThat(load(2, "b:9094").voter()).contains(VOTERS.get(1));
        assertThat(load(3, "c:9092").voter()).isEmpty();
    }

    private static NodeConfig load(int nodeId, String listener) throws ConfigException {
        return NodeConfig.load(null, Map.of(), new NodeLayout(nodeId, listener, Path.of("data"), VOTERS).settings());
    }
}
