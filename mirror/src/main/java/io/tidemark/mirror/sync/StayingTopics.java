// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.StayingNames;
import io.tidemark.text.internal.MirrorWarnings;
import io.tidemark.text.internal.Names;
import io.tidemark.text.internal.WarningCode;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicState;
import java.util.ArrayList;
import java.util.List;

/** The warnings of a switch that moves only some of its source's topics. */
public final class StayingTopics {
    private StayingTopics() {}

    static List<PlanWarning> warnings(ClusterImage image, MirrorLink link) {
        List<String> staying = StayingNames.of(image, link.getSpec().getName());
        List<String> doubled = writableHere(image, staying);
        List<PlanWarning> warnings = new ArrayList<>();
        if (!staying.isEmpty()) {
            warnings.add(WarningCode.TOPICS_STAY.of(
                    staying,
                    "The writes to " + Names.first(staying)
                            + " stay on the source. Do not move a bootstrap name that their clients use."));
        }
        if (!doubled.isEmpty()) {
            warnings.add(WarningCode.TOPICS_WRITABLE_TWICE.of(
                    doubled,
                    "Both clusters take writes to " + Names.first(doubled)
                            + ". A client that follows the switch writes to this cluster's, without an error."));
        }
        return warnings;
    }

    /** The names that are writable on both clusters after a switch, as of the last contact. A Kafka source is no longer listed then. */
    public static List<PlanWarning> conflicts(ClusterImage image, MirrorLink link) {
        List<String> doubled = writableHere(
                        image, StayingNames.of(image, link.getSpec().getName()))
                .stream()
                .filter(name -> StayingNames.guarding(image, name).contains(link))
                .toList();
        if (doubled.isEmpty() || !Links.controlsSource(link)) {
            return List.of();
        }
        return List.of(MirrorWarnings.limited(WarningCode.TOPICS_WRITABLE_TWICE.of(
                doubled,
                "This cluster and cluster " + link.getSourceClusterId() + " both take writes to " + Names.first(doubled)
                        + ", and neither gets the other's records. Unless that is intended, move the clients to one"
                        + " copy, and make the other read-only with `tidemark topic set-state`.")));
    }

    private static List<String> writableHere(ClusterImage image, List<String> names) {
        return names.stream()
                .filter(name -> {
                    TopicImage own = image.topic(name);
                    return own != null && own.state() == TopicState.TOPIC_STATE_WRITABLE;
                })
                .toList();
    }
}
