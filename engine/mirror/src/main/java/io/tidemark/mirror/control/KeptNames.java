// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Derives the names that a link keeps on its target from a listing of its source. */
final class KeptNames {
    /** This many of the longest names fill half a metadata entry. */
    static final int CHUNK = 1_000;

    private KeptNames() {}

    /** The local names of the selected source topics, by {@link OwnedNames#key}. */
    static SortedMap<String, String> of(String clusterId, MirrorLink link, List<SourceTopic> topics) {
        LinkFilter filter = new LinkFilter(link);
        SortedMap<String, String> names = new TreeMap<>();
        topics.stream()
                .filter(topic -> filter.selects(topic, clusterId))
                .map(topic -> filter.localName(topic.name()))
                .forEach(name -> names.put(OwnedNames.key(link.getSpec().getName(), name), name));
        return names;
    }

    /** The commands that bring the stored names up to date, also those of the {@link SourceWriters}. */
    static List<ChangeMirror.Builder> changes(ClusterImage image, MirrorLink link, List<SourceTopic> topics) {
        List<ChangeMirror.Builder> changes = new ArrayList<>();
        String linkName = link.getSpec().getName();
        Map<String, String> missing = of(image.clusterId(), link, topics);
        List<String> gone = new ArrayList<>();
        for (MirrorName row : OwnedNames.rowsOf(image, linkName)) {
            String key = OwnedNames.key(linkName, row.getName());
            if (missing.containsKey(key)) {
                missing.remove(key, row.getName());
            } else {
                gone.add(row.getName());
            }
        }
        Tasks.chunks(List.copyOf(missing.values()), CHUNK)
                .forEach(names -> changes.add(Links.change(link).addAllKeepNames(names)));
        Tasks.chunks(gone, CHUNK)
                .forEach(names -> changes.add(Links.change(link).addAllReleaseNames(names)));
        changes.addAll(SourceWriters.changes(image, link, SourceWriters.of(link, topics)));
        return changes;
    }
}
