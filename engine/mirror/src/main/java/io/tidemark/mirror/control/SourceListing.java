// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import java.util.List;

/** Lists the topics of a link's source, and fails if another cluster has responded. Calls block. */
final class SourceListing {
    private SourceListing() {}

    /** The topics as one node knows them, which may lag. */
    static List<SourceTopic> known(MirrorSource source, MirrorLink link) {
        List<SourceTopic> topics = source.topics();
        Links.requireSource(link, source.clusterId());
        return topics;
    }

    /** The topics after every change that the source has acknowledged. Needs the source's controller. */
    static List<SourceTopic> latest(MirrorSource source, MirrorLink link) {
        if (source instanceof InspectedSource inspected) {
            inspected.catchUp();
        }
        return known(source, link);
    }
}
