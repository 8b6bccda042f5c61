// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import io.tidemark.chaos.workload.AcknowledgementGaps;
import io.tidemark.cli.verify.WriteLoad;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import java.nio.charset.StandardCharsets;

/** Records of 1,000 bytes with distinct keys, and the gaps between their acknowledgements. */
final class SoakLoad implements WriteLoad {
    private final String topic;
    private final byte[] value = new byte[1000];
    private final AcknowledgementGaps gaps = new AcknowledgementGaps();

    SoakLoad(String topic) {
        this.topic = topic;
    }

    @Override
    public ProducerRecord next(long number) {
        if (number == 0) {
            gaps.restart(System.nanoTime());
        }
        return ProducerRecord.of(topic, Long.toString(number).getBytes(StandardCharsets.UTF_8), value);
    }

    @Override
    public void onAcknowledged(long number, long sentNanos, RecordMetadata written) {
        gaps.onAcknowledged(System.nanoTime());
    }

    long largestGapMs() {
        return gaps.longestMs();
    }
}
