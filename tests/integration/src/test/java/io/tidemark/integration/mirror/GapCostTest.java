// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.integration.Polling;
import io.tidemark.wire.OffsetGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints how long a failover of 1,000 partitions takes with and without offset gaps. It asserts the offsets, but no time. */
@Tag("full")
@Timeout(1_800)
class GapCostTest {
    private static final String NAME = "cost";
    private static final int PARTITIONS = 1_000;
    private static final long GAP = 1_000_000_000;
    private static final int PAIRS = Integer.getInteger("gap.pairs", 1);

    /** From the request until the failover is complete, and until every partition has acknowledged a write. */
    private record Times(long completeMs, long writtenMs) {}

    @Test
    void aFailoverLeavesAThousandGaps() {
        // This run warms up the JVM.
        failOver(GAP);
        List<Times> with = new ArrayList<>();
        List<Times> without = new ArrayList<>();
        for (int run = 0; run < 2 * PAIRS; run++) {
            // Each kind comes first in every other pair.
            boolean hasGaps = run % 4 == 1 || run % 4 == 2;
            (hasGaps ? with : without).add(failOver(hasGaps ? GAP : 0));
        }
        print(
                "complete",
                with.stream().map(Times::completeMs).toList(),
                without.stream().map(Times::completeMs).toList());
        print(
                "written",
                with.stream().map(Times::writtenMs).toList(),
                without.stream().map(Times::writtenMs).toList());
    }

    private static Times failOver(long gap) {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1);
                Producer producer = Producer.create(west.cluster.clientConfig())) {
            east.admin.createTopic(NAME, PARTITIONS, 1, Map.of("fork.offset.gap", String.valueOf(gap)));
            try (Producer original = Producer.create(east.cluster.clientConfig())) {
                writeToAll(original);
            }
            west.mirrors.create(east.spec(NAME).build());
            eventually(() -> assertThat(west.mirrors.describe(NAME).getPartitionsList())
                    .filteredOn(copy -> copy.getEndOffset() == 1)
                    .hasSize(PARTITIONS));
            east.cluster.kill(1);

            long startNs = System.nanoTime();
            west.start(NAME, MIRROR_SWITCH_FAILOVER);
            Polling.await()
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> west.mirrors.describe(NAME).getLink().getPhase() == MIRROR_PHASE_FAILED_OVER);
            long completeMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
            List<Long> offsets = writeToAll(producer);
            long writtenMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();

            assertThat(offsets)
                    .containsOnly(1
                            + OffsetGaps.failoverSpan(
                                    west.admin.describeCluster().getClusterId(), gap));
            return new Times(completeMs, writtenMs);
        }
    }

    private static List<Long> writeToAll(Producer producer) {
        byte[] value = new byte[1];
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> producer.send(new ProducerRecord(
                        NAME, OptionalInt.of(partition), OptionalLong.empty(), value, value, List.of())))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .map(written -> written.offset())
                .toList();
    }

    private static void print(String until, List<Long> withMs, List<Long> withoutMs) {
        System.out.printf(
                Locale.ROOT,
                "failover until %s: %s ms with gaps, %s ms without; ratio of the medians %.2f%n",
                until,
                withMs,
                withoutMs,
                median(withMs) / median(withoutMs));
    }

    private static double median(List<Long> values) {
        List<Long> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2.0;
    }
}
