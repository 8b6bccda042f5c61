// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.v1.Exposure;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Names the empty objects that record the progress of one topic's erasures. An exposure gives them other names, because it voids what was
 * done before.
 */
final class ErasureMarks {
    static final String PREFIX = "erased/";

    private final TopicHistory topic;
    private final Set<String> exposedIds = new HashSet<>();
    private final Set<String> unendedIds = new HashSet<>();

    /** @param rows every form of the topic's erasures */
    ErasureMarks(TopicHistory topic, List<Retraction> rows) {
        this.topic = topic;
        Set<String> endedRows = rows.stream()
                .filter(row -> row.getSearch().getExposure() == Exposure.EXPOSURE_ENDED)
                .map(Retraction::getId)
                .collect(Collectors.toSet());
        rows.stream().filter(ErasedCopies::isExposed).forEach(row -> {
            exposedIds.add(RetractedSpans.idOf(row));
            if (!endedRows.contains(row.getId())) {
                unendedIds.add(RetractedSpans.idOf(row));
            }
        });
    }

    /** Whether the backup may yet store records that the erasure's search has not seen. No object may be written for it then. */
    boolean isEarly(String erasureId) {
        return unendedIds.contains(erasureId) && !topic.latest().deleted();
    }

    /** Says that the erasure's selection was applied here. */
    String searched(String erasureId) {
        return PREFIX + "searched-" + topic.id() + "-" + erasureId + suffix(erasureId);
    }

    /** Says that no pack has the row's records any more, which saves later prunes the search. */
    String finished(Retraction row) {
        return PREFIX + topic.id() + "-" + row.getId() + suffix(RetractedSpans.idOf(row));
    }

    /** A deleted topic can come back while its exposure lasts, so its marks hold only for that deletion. */
    private String suffix(String erasureId) {
        if (unendedIds.contains(erasureId)) {
            return "_deleted-" + topic.latest().seenMs();
        }
        return exposedIds.contains(erasureId) ? "_exposed" : "";
    }
}
