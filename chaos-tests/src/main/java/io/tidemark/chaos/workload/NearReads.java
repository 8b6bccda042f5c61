// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.simulator.history.Membership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads each node's partitions from that node's rack, where it is the only node, so that every in-sync replica is
 * read. The leader redirects such a consumer to the replica in its rack and returns no records (KIP-392). Node metrics
 * confirm the source: while only that consumer is reading, its rack's node serves more than all other nodes.
 */
final class NearReads {
    private static final Logger LOG = LoggerFactory.getLogger(NearReads.class);
    private static final String RACK = "client.rack";
    private static final int MOST_READS = 3;

    private final Supplier<List<Membership>> members;
    private final BiConsumer<String, List<Integer>> reader;
    private final GivenBytes given;
    private final List<String> unproven = new ArrayList<>();

    NearReads(ClientContext context, GivenBytes given) {
        this(
                () -> LastMembers.of(context.plan(), List.of(context.plan().topic())),
                (rack, partitions) ->
                        new LastReader(context, context.plan().config().with(RACK, rack), partitions).run(),
                given);
    }

    /** The reader reads the given partitions from the given rack. */
    NearReads(Supplier<List<Membership>> members, BiConsumer<String, List<Integer>> reader, GivenBytes given) {
        this.members = members;
        this.reader = reader;
        this.given = given;
    }

    /**
     * Reads from every rack after {@code firstRead}. A new leader serves consumers itself until its followers have fetched,
     * so a read without evidence is repeated if one of its partitions has changed, as after an election of preferred leaders.
     */
    void runAfter(Runnable firstRead) {
        Set<Membership> known = new HashSet<>(members.get());
        firstRead.run();
        inSync().forEach((nodeId, partitions) -> {
            Optional<String> doubt = read(nodeId, partitions);
            for (int reads = 1;
                    doubt.isPresent() && reads < MOST_READS && known.addAll(membersOf(partitions));
                    reads++) {
                LOG.info("Reading again after a change of a partition: {}", doubt.get());
                doubt = read(nodeId, partitions);
            }
            doubt.ifPresent(unproven::add);
        });
    }

    private List<Membership> membersOf(List<Integer> partitions) {
        return members.get().stream()
                .filter(membership -> partitions.contains(membership.partition()))
                .toList();
    }

    /** By node. With more brokers than replicas, a node lacks some partitions, and others would serve those. */
    private Map<Integer, List<Integer>> inSync() {
        Map<Integer, List<Integer>> partitions = new TreeMap<>();
        for (Membership membership : members.get()) {
            membership.isr().forEach(nodeId -> partitions
                    .computeIfAbsent(nodeId, unused -> new ArrayList<>())
                    .add(membership.partition()));
        }
        partitions.values().forEach(Collections::sort);
        return partitions;
    }

    /** Returns a description if the metrics do not show that the node served the read. */
    private Optional<String> read(int nodeId, List<Integer> partitions) {
        Map<Integer, Long> before = given.byNode();
        reader.accept(given.rack(nodeId), partitions);
        long near = 0;
        long far = 0;
        for (Map.Entry<Integer, Long> entry : given.byNode().entrySet()) {
            long bytes = entry.getValue() - before.getOrDefault(entry.getKey(), 0L);
            if (entry.getKey() == nodeId) {
                near = bytes;
            } else {
                far += bytes;
            }
        }
        return near > far
                ? Optional.empty()
                : Optional.of("nothing shows that the last read beside node " + nodeId + " came from it: it gave "
                        + near + " bytes and others gave " + far);
    }

    /** The nodes for which there is no evidence that they served reads; complete once the reads have ended. */
    List<String> unproven() {
        return List.copyOf(unproven);
    }
}
