// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rule for a partition's replicas in a cluster across two sites: half are in each, and the primary's come first. The extra
 * replica of an odd number may be in either site, since a switchover moves no data. Pure.
 *
 * @param racks a broker's rack; null if it is not registered, so that it counts for neither site
 */
public record SiteLayout(String primary, Function<Integer, @Nullable String> racks) {
    public boolean isPrimary(int brokerId) {
        return primary.equals(racks.apply(brokerId));
    }

    /** How many more of the replicas are in the primary site than in the other. */
    public int surplus(Collection<Integer> replicas) {
        return replicas.stream()
                .mapToInt(id -> racks.apply(id) == null ? 0 : isPrimary(id) ? 1 : -1)
                .sum();
    }

    public boolean isHalved(Collection<Integer> replicas) {
        return Math.abs(surplus(replicas)) <= 1;
    }

    /** The primary's replicas and then the others, each in their present order. */
    public List<Integer> ordered(List<Integer> replicas) {
        return replicas.stream()
                .sorted(Comparator.comparing(id -> !isPrimary(id)))
                .toList();
    }

    public boolean isOrdered(List<Integer> replicas) {
        return ordered(replicas).equals(replicas);
    }

    /** Whether a partition may go from these replicas to those: one that breaks the rule may move, but not break it further. */
    public boolean allowsMove(List<Integer> from, List<Integer> to) {
        int before = surplus(from);
        int after = surplus(to);
        return after >= Math.min(-1, before) && after <= Math.max(1, before) && (isOrdered(to) || !isOrdered(from));
    }

    /** Whether a broker can replace one of the replicas. An unregistered one is taken to be of the site that has fewer. */
    public boolean canReplace(List<Integer> replicas, int leaving, int brokerId) {
        return isPrimary(brokerId) == (racks.apply(leaving) == null ? surplus(replicas) <= 0 : isPrimary(leaving));
    }

    /** Views of the stretches of replicas that are in one site. The first of each leads while its site is the primary. */
    public List<List<Integer>> stretches(List<Integer> replicas) {
        List<List<Integer>> stretches = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= replicas.size(); end++) {
            if (end == replicas.size() || isPrimary(replicas.get(end)) != isPrimary(replicas.get(start))) {
                stretches.add(replicas.subList(start, end));
                start = end;
            }
        }
        return stretches;
    }

    /** One line that says how the replicas break the rule; null if they do not. */
    public @Nullable String problem(List<Integer> replicas) {
        if (!isHalved(replicas)) {
            return "replicas " + replicas + ": with " + Sites.PRIMARY_RACK + ", half must be in each site, but "
                    + replicas.stream().filter(this::isPrimary).count() + " of " + replicas.size() + " are in "
                    + primary + "; choose other brokers";
        }
        return isOrdered(replicas)
                ? null
                : "replicas " + replicas + ": with " + Sites.PRIMARY_RACK + ", those in " + primary
                        + " must come first; use " + ordered(replicas);
    }
}
