// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A consume-transform-produce application that takes one step of a transaction at a time, so that several interleave. */
final class Teller implements AutoCloseable {
    private final String group;
    private final Ledger ledger;
    private final Cluster cluster;
    private final TransactionalProducer producer;
    private long position;
    private @Nullable Attempt open;
    private boolean sentOffsets;

    /** Fences its predecessor, and continues at the group's offset. */
    Teller(String group, Ledger ledger, Cluster cluster) {
        this.group = group;
        this.ledger = ledger;
        this.cluster = cluster;
        this.producer = TransactionalProducer.create(
                cluster.config().with("transactional.id", group).with("transaction.timeout.ms", "600000"));
        this.position = ledger.committed(cluster, group);
    }

    void step(SplittableRandom random) {
        Attempt attempt = open;
        int choice = random.nextInt(10);
        if (attempt == null && !Ledger.hasOutput(position)) {
            skip();
        } else if (attempt == null) {
            producer.begin();
            open = ledger.begin(group, position);
            sentOffsets = false;
            write(open, random);
        } else if (attempt.parts < 2 || choice < 2) {
            write(attempt, random);
        } else if (choice < 4) {
            sendOffsets();
        } else {
            end(choice < 9);
        }
    }

    /** The input below this offset has been processed. */
    long position() {
        return position;
    }

    /** Commits without a transaction, but not ahead of the last one's marker, whose offset would then never be written. */
    private void skip() {
        if (ledger.committed(cluster, group) == position) {
            cluster.groups().alterGroupOffsets(group, Map.of(ledger.input, new OffsetAndMetadata(++position)));
        }
    }

    /** Ends the open transaction, if there is one. */
    void end(boolean commits) {
        Attempt attempt = open;
        if (attempt != null && commits) {
            if (!sentOffsets) {
                sendOffsets();
            }
            attempt.commitSentMs = System.currentTimeMillis();
            producer.commit();
            attempt.committedMs = System.currentTimeMillis();
            position++;
        } else {
            producer.abort();
        }
        open = null;
    }

    private void write(Attempt attempt, SplittableRandom random) {
        TopicPartition partition = ledger.outputs.get(random.nextInt(ledger.outputs.size()));
        producer.send(Ledger.record(partition, attempt.id + "/" + attempt.parts++))
                .join();
    }

    private void sendOffsets() {
        sentOffsets = true;
        producer.sendOffsets(
                Map.of(ledger.input, new OffsetAndMetadata(position + 1)),
                new ConsumerGroupMetadata(group, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
    }

    /** Does not wait for a cluster that may be gone. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
