// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.OffsetInput.Spec;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.record.BatchRecords;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetractionSimulationTest {
    @Test
    @Tag("full")
    @Timeout(600)
    void everyInvariantHolds() {
        List<String> report = new ArrayList<>();

        boolean passed = RetractionSimulation.campaign(1, 40, 0, report::add);

        assertThat(passed).as("%s", report).isTrue();
        assertThat(String.join("\n", report))
                .contains("at a follower", "in the tier", "a lost offset", "a split batch", "started later")
                .contains("a marker in a span", "a reinstated record", "a reused offset", "between scattered ones")
                .contains("an erasure is confirmed")
                .doesNotContain("cannot be searched");
    }

    /** The first two erase while a removed replica's log is still there, and the third creates a deleted topic again. */
    @ParameterizedTest
    @Tag("full")
    @ValueSource(longs = {2093881987, 2093882053, 2093881995})
    void seedsThatOnceFailedPass(long seed) {
        assertThat(RetractionSimulation.run(seed, false).violation()).isNull();
    }

    @Test
    @Tag("ci")
    void recordsThatAreUploadedWhileRetractedStayHiddenUntilTheyAreReinstated() {
        TieredCluster cluster = new TieredCluster();
        Partition orders = cluster.create("orders", "segment.ms=300");
        long nowMs = cluster.wallMs();
        orders.write(TieredCluster.batch(-1, 0, nowMs + 1, nowMs + 8, nowMs + 5));
        orders.write(TieredCluster.batch(7, 0, nowMs + 9, nowMs + 9));
        orders.write(TieredCluster.batch(-1, 0, nowMs + 6));
        Retraction.Builder row = Retraction.newBuilder().setId("a").setTopicId(WireIds.toWire(orders.key.topicId()));
        row.addSpans(span(1, 2, cluster.wallMs()))
                .addSpans(span(0, 6, cluster.wallMs()).setProducerId(7));

        change(cluster, RetractionChange.RETRACTION_CHANGE_RETRACT, row);
        assertThat(orders.write(TieredCluster.batch(7, 0, nowMs + 9, nowMs + 9)).getBaseOffset())
                .as("the offset of a retry")
                .isEqualTo(3);
        orders.configure("remote.storage.enable=true", TieredCluster.EAGER);
        orders.awaitTiered(6);

        assertThat(offsets(orders)).containsExactly(0L, 2L, 5L);
        assertThat(orders.lookUp(Spec.TIMESTAMP, nowMs + 2).getOffset()).isEqualTo(2);
        assertThat(orders.lookUp(Spec.TIMESTAMP, nowMs + 7).getOffset()).isEqualTo(-1);
        assertThat(orders.lookUp(Spec.MAX_TIMESTAMP, 0).getOffset()).isEqualTo(5);

        change(cluster, RetractionChange.RETRACTION_CHANGE_REINSTATE, row);
        assertThat(offsets(orders)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(orders.lookUp(Spec.MAX_TIMESTAMP, 0).getOffset()).isEqualTo(3);
    }

    private static RetractedSpan.Builder span(long start, long end, long untilMs) {
        return RetractedSpan.newBuilder()
                .setStartOffset(start)
                .setEndOffset(end)
                .setArrivedUntilMs(untilMs);
    }

    private static void change(TieredCluster cluster, RetractionChange change, Retraction.Builder row) {
        ChangeRetractions command = ChangeRetractions.newBuilder()
                .setChange(change)
                .addRetractions(row)
                .build();
        assertThat(cluster.submit(new AlterRetractions(command)).message()).isEmpty();
        long index = cluster.image().index();
        cluster.await("the brokers know", () -> cluster.stage.machines().stream()
                .allMatch(machine -> cluster.broker(machine.node()).image().index() >= index));
    }

    private static List<Long> offsets(Partition partition) {
        List<Long> offsets = new ArrayList<>();
        partition.read(0, 6).forEach(batch -> BatchRecords.of(batch).forEach(record -> offsets.add(record.offset())));
        return offsets;
    }
}
