// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.gray;

import io.tidemark.chaos.workload.AcknowledgementGaps;
import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Numbered records for a topic's partitions in turn, and the pauses in each partition's acknowledgements. */
final class GrayLoad implements WriteLoad {
    private final List<TopicPartition> partitions;
    private final int recordBytes;
    private final List<AcknowledgementGaps> gaps;

    GrayLoad(List<TopicPartition> partitions, int recordBytes) {
        this.partitions = partitions;
        this.recordBytes = recordBytes;
        this.gaps = Stream.generate(AcknowledgementGaps::new)
                .limit(partitions.size())
                .toList();
    }

    @Override
    public ProducerRecord next(long number) {
        TopicPartition target = partitions.get((int) (number % partitions.size()));
        byte[] value = ByteBuffer.allocate(recordBytes).putLong(number).array();
        return new ProducerRecord(
                target.topic(), OptionalInt.of(target.partition()), OptionalLong.empty(), null, value, List.of());
    }

    @Override
    public void onAcknowledged(long number, long sentNanos, RecordMetadata written) {
        gaps.get((int) (number % partitions.size())).onAcknowledged(System.nanoTime());
    }

    void startMeasuring() {
        long nowNanos = System.nanoTime();
        gaps.forEach(partition -> partition.restart(nowNanos));
    }

    /** The longest time without an acknowledgement since {@link #startMeasuring}. */
    long longestPauseMs(int partition) {
        return gaps.get(partition).longestMs();
    }
}
