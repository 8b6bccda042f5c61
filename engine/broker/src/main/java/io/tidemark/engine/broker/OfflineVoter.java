// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.disk.FileFaults;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FormattedDirectory;
import io.tidemark.metadata.ratis.QuorumNodeConfig;
import io.tidemark.metadata.ratis.QuorumRebuild;
import io.tidemark.metadata.ratis.QuorumStartException;
import io.tidemark.tls.NodeTls;
import java.io.IOException;
import java.util.Set;

/** Operations on the data directory of a stopped voter, under the lock that a running node holds. */
public final class OfflineVoter {
    private OfflineVoter() {}

    /**
     * Plans a recovery of the quorum from this voter, and performs it if {@code commit} is set.
     *
     * @param surviving other voters whose partition data is intact
     * @throws StartupException if the node is running, or the recovery is unnecessary or impossible
     */
    public static QuorumRebuild.Plan recoverQuorum(NodeConfig config, Set<Integer> surviving, boolean commit)
            throws IOException, StartupException {
        if (!config.hasQuorumRole()) {
            throw new StartupException(
                    "node " + config.nodeId() + " does not have the quorum role; run the recovery on a voter");
        }
        String clusterId = config.clusterId().isEmpty()
                ? DirectoryFormat.open(config.dataDirectory()).clusterId()
                : config.clusterId();
        FormattedDirectory directory = DirectoryFormat.open(config.dataDirectory(), clusterId, config.nodeId());
        DirectoryLock lock = DirectoryLock.take(
                directory.path(),
                " because node " + config.nodeId() + " is still running. If 'tidemark quorum describe' shows a leader,"
                        + " or the other voters can be restarted, no recovery is needed. Otherwise stop every node,"
                        + " including this one, and run the command again");
        try (lock;
                NodeTls tls = Node.tlsOf(config)) {
            QuorumRebuild rebuild = QuorumRebuild.prepare(
                    QuorumNodeConfig.of(directory, config.voters()).withTls(tls), surviving);
            if (commit) {
                rebuild.commit();
            }
            return rebuild.plan();
        } catch (QuorumStartException e) {
            throw new StartupException(FileFaults.describe(e), e);
        }
    }
}
