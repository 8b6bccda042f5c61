// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.RedirectBroker;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the client of one request belongs. A client has one list of brokers, so it is sent away only if none of the topics that its
 * connection has named stay here. Only for the connection's thread.
 */
record Destinations(KafkaCall call, ClusterImage image, Authorizer authorizer) {

    /** A cluster, and its brokers on the client's listener; at least one. */
    record Site(String clusterId, List<RedirectBroker> brokers) {
        /** The broker that stands for one of this cluster's. Any will do, because it then names the real leaders. */
        RedirectBroker inPlaceOf(int brokerId) {
            return brokers.stream()
                    .filter(broker -> broker.getBrokerId() == brokerId)
                    .findFirst()
                    .orElse(brokers.get(Math.floorMod(brokerId, brokers.size())));
        }
    }

    /** The site to which the topics have moved; null if the client stays. Unknown and internal topics count for neither. */
    @Nullable
    Site of(Collection<String> topics) {
        MirrorRedirect common = null;
        boolean isDivided = false;
        for (String name : topics) {
            MirrorRedirect redirect = SiteMoves.destination(image, name);
            if (redirect == null && isOwn(name)) {
                Follower.of(call).ownTopic = name;
                return null;
            } else if (redirect != null && authorizer.allows(call.context(), Permission.TOPIC_DESCRIBE, name)) {
                isDivided |= common != null && !common.getClusterId().equals(redirect.getClusterId());
                common = redirect;
            }
        }
        return isDivided ? null : siteOf(common);
    }

    /** The site to which the whole cluster has moved; null if some clients may stay. */
    @Nullable
    Site ofAll() {
        return siteOf(SiteMoves.destinationOfAll(image));
    }

    /** Whether the connection is known to use a topic that has not moved. */
    boolean isResident() {
        String topic = Follower.of(call).ownTopic;
        return topic != null && isOwn(topic) && SiteMoves.destination(image, topic) == null;
    }

    private boolean isOwn(String name) {
        return image.topic(name) != null && !OwnedNames.isExempt(name);
    }

    private @Nullable Site siteOf(@Nullable MirrorRedirect redirect) {
        List<RedirectBroker> brokers = redirect == null ? List.of() : SiteMoves.brokers(redirect, call.listener());
        return redirect == null || brokers.isEmpty() || isResident()
                ? null
                : new Site(redirect.getClusterId(), brokers);
    }
}
