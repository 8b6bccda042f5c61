// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives a link's {@link StayingNames} from a listing of its source. */
final class SourceWriters {
    /** The source is asked about any further ones. */
    private static final int STORED_MAX = 20_000;

    private SourceWriters() {}

    static SortedSet<String> of(MirrorLink link, List<SourceTopic> topics) {
        return staying(link, topics.stream().filter(SourceTopic::isWritable).map(SourceTopic::name));
    }

    static SortedSet<String> ofDescribed(MirrorLink link, List<TopicDescription> topics) {
        return staying(
                link,
                topics.stream()
                        .filter(topic -> StayingNames.isWritable(topic.getStatus()))
                        .map(TopicDescription::getName));
    }

    /** A selected topic is still to be copied or fenced, unless the source has created it as a standby. */
    private static SortedSet<String> staying(MirrorLink link, Stream<String> writable) {
        if (!StayingNames.sharesNames(link)) {
            return new TreeSet<>();
        }
        LinkFilter filter = new LinkFilter(link);
        return writable.filter(
                        name -> !OwnedNames.isExempt(name) && (Links.isFinished(link) || !filter.selectsTopic(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The commands that bring the stored names up to date. */
    static List<ChangeMirror.Builder> changes(ClusterImage image, MirrorLink link, SortedSet<String> names) {
        List<ChangeMirror.Builder> changes = new ArrayList<>();
        SortedSet<String> missing = names.stream().limit(STORED_MAX).collect(Collectors.toCollection(TreeSet::new));
        List<String> gone = new ArrayList<>();
        for (String stored : StayingNames.of(image, link.getSpec().getName())) {
            if (!missing.remove(stored)) {
                gone.add(stored);
            }
        }
        Tasks.chunks(gone, KeptNames.CHUNK)
                .forEach(chunk -> changes.add(Links.change(link).addAllRemoveStayingNames(chunk)));
        Tasks.chunks(List.copyOf(missing), KeptNames.CHUNK)
                .forEach(chunk -> changes.add(Links.change(link).addAllAddStayingNames(chunk)));
        return changes;
    }
}
