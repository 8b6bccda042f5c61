// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.metadata.client.VoterAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Settings of node 1 that is a cluster alone. */
final class LoneNode {
    private LoneNode() {}

    /**
     * The settings.
     *
     * @param ports the client port, then the quorum port
     * @param more further settings, which override these
     */
    static NodeConfig config(Path directory, List<Integer> ports, Map<String, String> more) throws ConfigException {
        VoterAddress self = NodeLayout.voter(1, "127.0.0.1", ports.get(1), ports.get(0));
        Map<String, String> values =
                new NodeLayout(1, "127.0.0.1:" + ports.get(0), directory, List.of(self)).settings();
        values.putAll(more);
        return NodeConfig.load(null, Map.of(), values);
    }
}
