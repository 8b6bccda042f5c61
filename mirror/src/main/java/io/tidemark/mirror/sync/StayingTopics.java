// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.StayingNames;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicState;
import java.util.ArrayList;
import java.util.List;

/** The warnings of a switch that moves only some of its source's topics. */
final class StayingTopics {
    private StayingTopics() {}

    static List<String> warnings(ClusterImage image, MirrorLink link) {
        List<String> staying = StayingNames.of(image, link.getSpec().getName());
        List<String> doubled = staying.stream()
                .filter(name -> {
                    TopicImage own = image.topic(name);
                    return own != null && own.state() == TopicState.TOPIC_STATE_WRITABLE;
                })
                .toList();
        List<String> warnings = new ArrayList<>();
        if (!staying.isEmpty()) {
            warnings.add("The writes to " + some(staying)
                    + " stay on the source. Do not move a bootstrap name that their clients use.");
        }
        if (!doubled.isEmpty()) {
            warnings.add("Both clusters take writes to " + some(doubled)
                    + ". A client that follows the switch writes to this cluster's, without an error.");
        }
        return warnings;
    }

    private static String some(List<String> names) {
        return names.get(0) + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "");
    }
}
