// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import org.apache.kafka.common.protocol.Errors;

/** Receives the Kafka clients that come from another cluster. */
final class Arrivals {
    private Arrivals() {}

    /**
     * Refuses a librdkafka connection's first search for a coordinator while clients may arrive. Only that error makes it drop the
     * address of its old coordinator, if the new one has the same node id. It repeats the search within a second.
     */
    static void onFindCoordinator(KafkaCall call, ClusterImage image) {
        Follower client = Follower.of(call);
        if (client.isLibrdkafka()
                && !client.hasResetCoordinator
                && image.rows(MirrorLinks.TABLE).values().stream().anyMatch(Arrivals::bringsClients)) {
            client.hasResetCoordinator = true;
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception("the coordinator may have moved to this cluster; retry");
        }
    }

    /** After a failover, clients come by a name that has moved. */
    private static boolean bringsClients(MirrorLink link) {
        return link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILING_OVER
                || link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILED_OVER
                || (link.getSpec().getRedirectClients() && !MirrorLinks.isFollowing(link));
    }
}
