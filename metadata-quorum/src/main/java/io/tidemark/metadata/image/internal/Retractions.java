// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image.internal;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Table;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.Retraction;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** The table of retractions, with one row for each retraction and topic. Only an operator or its topic's purge removes a row. */
public final class Retractions {
    public static final Table<String, Retraction> TABLE = Table.of("retractions", Retraction.parser(), Retractions::key)
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    private Retractions() {}

    public static String key(Retraction row) {
        return Uuids.of(row.getTopicId()) + "/" + row.getId();
    }

    /** A topic's rows in order of id, with the reinstated ones. */
    public static Collection<Retraction> of(ClusterImage image, UUID topicId) {
        return image.rows(TABLE).isEmpty()
                ? List.of()
                : image.rows(TABLE).subMap(topicId + "/", topicId + "0").values();
    }
}
