// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import java.util.List;

/** A link's stored settings and state, as JSON. */
record LinkSettings(
        String name,
        String state,
        String source,
        String sourceClusterId,
        boolean sourceFenced,
        List<String> topicPatterns,
        List<String> groupPatterns,
        boolean copiesGroups,
        boolean copiesAcls,
        String prefix,
        long throttleBytesPerSecond,
        List<String> excludedTopicPatterns,
        List<String> excludedGroupPatterns,
        AccessOptions.Settings access,
        boolean redirectsClients) {
    static LinkSettings of(MirrorDescription mirror) {
        MirrorLink link = mirror.getLink();
        MirrorSpec spec = link.getSpec();
        boolean paused = link.getPaused() && link.getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING;
        return new LinkSettings(
                spec.getName(),
                paused ? "paused" : MirrorText.label(link.getPhase(), "MIRROR_PHASE_"),
                spec.getSource(),
                link.getSourceClusterId(),
                link.getSourceFenced(),
                List.copyOf(spec.getTopicsList()),
                List.copyOf(spec.getGroupsList()),
                !spec.getSkipGroups(),
                spec.getSyncAcls(),
                spec.getPrefix(),
                spec.getThrottleBytesPerS(),
                List.copyOf(spec.getExcludeTopicsList()),
                List.copyOf(spec.getExcludeGroupsList()),
                AccessOptions.Settings.of(spec.getAccess()),
                spec.getRedirectClients());
    }
}
