// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.List;

/** Finds the topics that take writes on both clusters of a link. */
final class NameConflicts {
    private NameConflicts() {}

    /** The names that are writable on both clusters after a switch, as of the last contact. A Kafka source is no longer listed then. */
    static List<PlanWarning> of(ClusterImage image, MirrorLink link) {
        List<String> doubled =
                StayingNames.writableHere(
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
}
