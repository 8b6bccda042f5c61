// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.internal.OwnedNames;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the selected source topics that a failover would leave without a copy, from what the link last knew of its source. */
final class UncopiedTopics {
    private static final int LISTED_MAX = 100;

    private UncopiedTopics() {}

    /** Their local names in order, and a note if there may be others. */
    static List<String> of(ClusterImage image, MirrorDescription mirror) {
        MirrorLink link = mirror.getLink();
        Set<String> names = new TreeSet<>();
        OwnedNames.rowsOf(image, link.getSpec().getName()).stream()
                .map(MirrorName::getName)
                .forEach(names::add);
        Links.topicsOf(image, link).forEach(copy -> names.remove(copy.name()));
        mirror.getReport().getProblemsList().stream()
                .filter(problem -> !SwitchoverCheck.ofProblems(List.of(problem)).isEmpty())
                // No kind tells the obstacles of ACLs and groups from those of topics.
                .filter(problem -> !problem.getMessage().startsWith("not copied: ")
                        && !problem.getMessage().startsWith("the group's offsets "))
                .forEach(problem -> names.add(problem.getSubject()));
        // The filters may have changed since the source last responded.
        names.removeIf(name -> !OwnedNames.selects(link, name));
        List<String> listed = new ArrayList<>(names.stream().limit(LISTED_MAX).toList());
        if (names.size() > LISTED_MAX) {
            listed.add("and " + (names.size() - LISTED_MAX) + " more");
        } else if (link.getReversesVersion() > 0
                && link.getSourceBrokersCount() == 0
                && !mirror.getReport().getError().isEmpty()) {
            listed.add("possibly any topic (the mirror has never listed its source)");
        }
        return listed;
    }
}
