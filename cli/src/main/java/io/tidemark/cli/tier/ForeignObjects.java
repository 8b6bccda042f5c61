// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which topics of a cluster still read the objects under other clusters' tier ids, after a restore from the tier or a mount. */
final class ForeignObjects {
    /** {@code offsets} counts those that the topic's retention has yet to pass. */
    record Use(String tierId, String topic, boolean mounted, long offsets) {}

    private final List<Use> uses = new ArrayList<>();

    /** Why the cluster may have other topics than those that were examined; empty if it has none. */
    private final String doubt;

    ForeignObjects(Admin admin) {
        for (TopicDescription topic : admin.describeTopics(List.of())) {
            Map<String, Long> offsets = new TreeMap<>();
            for (TierRecord row : topic.getTiersList()) {
                long left =
                        Math.max(0, row.getAdoptedEndOffset() - row.getContent().getStartOffset());
                row.getAdoptedPrefixesList().stream()
                        .filter(prefix -> row.getMounted() || (left > 0 && !row.getClosed()))
                        .map(prefix -> prefix.substring(0, prefix.indexOf('/')))
                        .distinct()
                        .forEach(tierId -> offsets.merge(tierId, left, Long::sum));
            }
            boolean mounted = topic.getTiersList().stream().anyMatch(TierRecord::getMounted);
            offsets.forEach((tierId, left) -> uses.add(new Use(tierId, topic.getName(), mounted, left)));
        }
        doubt = admin.security().whoAmI().getHidesTopics()
                ? "ACLs hide topics from this user"
                : admin.listDeletedTopics().isEmpty() ? "" : "deleted topics can still be undeleted";
    }

    List<Use> uses() {
        return uses;
    }

    /** One line for each of these tier ids and for each that is in use. */
    void print(Collection<String> tierIds, Terminal terminal) {
        Set<String> all = new TreeSet<>(tierIds);
        uses.forEach(use -> all.add(use.tierId()));
        for (String tierId : all) {
            List<Use> readers =
                    uses.stream().filter(use -> use.tierId().equals(tierId)).toList();
            if (!readers.isEmpty()) {
                terminal.line("Keep " + tierId + "/: this cluster reads "
                        + readers.stream().mapToLong(Use::offsets).sum() + " offsets of "
                        + Names.brief(readers.stream().map(Use::topic).toList()) + " from it.");
            } else if (doubt.isEmpty()) {
                terminal.line("No topic of this cluster reads " + tierId
                        + "/. Another cluster may, and it may have the only copy of records.");
            } else {
                terminal.line("This cluster may need " + tierId + "/, because " + doubt + ".");
            }
        }
    }
}
