// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;

/** The warnings of a switch that moves only some of its source's topics. */
final class StayingTopics {
    private StayingTopics() {}

    static List<PlanWarning> warnings(ClusterImage image, MirrorLink link) {
        List<String> staying = StayingNames.of(image, link.getSpec().getName());
        List<String> doubled = StayingNames.writableHere(image, staying);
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
}
