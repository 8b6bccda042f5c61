// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.history.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/**
 * Node 1 leads a partition, and node 2 follows it. Another partition, which node 2 lacks, changes during every read. The reads
 * are numbered from 1, and 0 is the read from the leaders.
 */
class NearReadsTest {
    private final Map<Integer, Long> bytes = new TreeMap<>();
    private final List<String> racks = new ArrayList<>();
    private int partitionEpoch;

    private final GivenBytes given = new GivenBytes() {
        @Override
        public Map<Integer, Long> byNode() {
            return Map.copyOf(bytes);
        }

        @Override
        public String rack(int nodeId) {
            return String.valueOf(nodeId);
        }
    };

    private List<String> unproven(IntPredicate isRedirected, IntPredicate meetsAnElection) {
        IntConsumer elect = read -> partitionEpoch += meetsAnElection.test(read) ? 1 : 0;
        NearReads reads = new NearReads(
                () -> List.of(
                        new Membership("chaos", 0, partitionEpoch, List.of(1, 2), List.of(), 2),
                        new Membership("chaos", 1, racks.size(), List.of(1), List.of(), 1)),
                (rack, partitions) -> {
                    racks.add(rack);
                    elect.accept(racks.size());
                    bytes.merge(isRedirected.test(racks.size()) ? Integer.parseInt(rack) : 1, 100L, Long::sum);
                },
                given);
        reads.runAfter(() -> elect.accept(0));
        return reads.unproven();
    }

    @Test
    void readsOnceFromEachRackThatServesTheRead() {
        assertThat(unproven(read -> true, read -> true)).isEmpty();
        assertThat(racks).containsExactly("1", "2");
    }

    @Test
    void repeatsAReadThatANewLeaderServed() {
        assertThat(unproven(read -> read > 2, read -> read == 2)).isEmpty();
        assertThat(racks).containsExactly("1", "2", "2");
    }

    @Test
    void reportsAReadThatTheLeaderServedWithoutAnElection() {
        assertThat(unproven(read -> read > 2, read -> false))
                .singleElement()
                .asString()
                .contains("beside node 2");
    }

    @Test
    void repeatsOnceForAnElectionBeforeTheReads() {
        assertThat(unproven(read -> read > 3, read -> read == 0)).hasSize(1);
        assertThat(racks).containsExactly("1", "2", "2");
    }

    @Test
    void reportsAReplicaThatNeverServesWhileElectionsGoOn() {
        assertThat(unproven(read -> false, read -> true)).hasSize(1);
        assertThat(racks).containsExactly("1", "2", "2", "2");
    }
}
