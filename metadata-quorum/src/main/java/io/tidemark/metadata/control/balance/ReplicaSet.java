// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.image.SiteLayout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The planned replicas of one partition, and the constraints on changing them. */
public final class ReplicaSet {
    private final Subject subject;
    private final List<Integer> current;
    private final Collection<Integer> pinned;
    private final Collection<Integer> candidates;
    private final int size;
    private final Map<Integer, String> racks;
    private final List<Integer> planned;
    private @Nullable SiteLayout sites;

    /**
     * A partition.
     *
     * @param sizeBytes breaks ties; 0 if unknown
     */
    public record Subject(String topic, int partition, long sizeBytes) {}

    /**
     * Starts with the pinned replicas; {@link #fill} adds the others.
     *
     * @param current the replicas before the plan, preferred leader first
     * @param pinned replicas that must stay
     * @param candidates brokers that may hold the other replicas
     * @param size the replication factor after the plan
     */
    public ReplicaSet(
            Subject subject,
            List<Integer> current,
            Collection<Integer> pinned,
            Collection<Integer> candidates,
            int size,
            Map<Integer, String> racks) {
        this.subject = subject;
        this.current = current;
        this.pinned = pinned;
        this.candidates = candidates;
        this.size = size;
        this.racks = racks;
        this.planned = new ArrayList<>(pinned);
    }

    /** The partition. */
    public Subject subject() {
        return subject;
    }

    /**
     * Plans half of the replicas in each site, the primary's first, and balances each site by itself.
     *
     * @param primary the cluster's {@code primary.rack}; null if it has none
     */
    public ReplicaSet acrossSites(@Nullable String primary) {
        sites = primary == null ? null : new SiteLayout(primary, racks::get);
        return this;
    }

    /** Starts from the current replicas, whatever their racks. */
    ReplicaSet keepCurrent() {
        planned.clear();
        planned.addAll(current);
        return this;
    }

    List<Integer> planned() {
        return planned;
    }

    /** Covers as many racks as possible with as few copies as possible. Ties go to the broker with the lowest load. */
    void fill(ToIntFunction<Integer> load) {
        while (planned.size() < size) {
            planned.add(candidates.stream()
                    .filter(broker -> !planned.contains(broker))
                    .min(Comparator.<Integer, Boolean>comparing(this::isInCoveredRack)
                            .thenComparingInt(this::copies)
                            .thenComparing(broker -> sites != null && !sites.isPrimary(broker))
                            .thenComparingInt(this::inRackOf)
                            .thenComparingInt(load))
                    .orElseThrow());
        }
    }

    private boolean isInCoveredRack(int broker) {
        return sites == null ? inRackOf(broker) > 0 : 2 * inRackOf(broker) > planned.size();
    }

    boolean isPinned(int broker) {
        return pinned.contains(broker);
    }

    /** Whether a planned replica may move without leaving the partition in fewer racks. */
    boolean canMove(int from, int to) {
        return !pinned.contains(from)
                && !planned.contains(to)
                && candidates.contains(to)
                && (Objects.equals(racks.get(from), racks.get(to))
                        || (sites == null && (inRackOf(to) == 0 || inRackOf(from) > 1)));
    }

    void move(int from, int to) {
        planned.set(planned.indexOf(from), to);
    }

    /** Returns 1 if the broker would have to copy the partition, 0 if it has it. */
    int copies(int broker) {
        return current.contains(broker) ? 0 : 1;
    }

    /** Whether the plan adds or removes a replica, or puts the primary site first. */
    public boolean isChanged() {
        return planned.size() != current.size()
                || !planned.containsAll(current)
                || (sites != null && !sites.isOrdered(current));
    }

    /** Returns the planned replicas in the current order; a new replica takes the place of one that leaves. */
    public List<Integer> ordered() {
        Deque<Integer> added = new ArrayDeque<>(planned);
        added.removeAll(current);
        List<Integer> ordered = new ArrayList<>();
        for (int broker : current) {
            if (planned.contains(broker)) {
                ordered.add(broker);
            } else if (!added.isEmpty()) {
                ordered.add(added.removeFirst());
            }
        }
        ordered.addAll(added);
        return sites == null ? ordered : new ArrayList<>(sites.ordered(ordered));
    }

    private int inRackOf(int broker) {
        int count = 0;
        for (int replica : planned) {
            count += Objects.equals(racks.get(replica), racks.get(broker)) ? 1 : 0;
        }
        return count;
    }
}
