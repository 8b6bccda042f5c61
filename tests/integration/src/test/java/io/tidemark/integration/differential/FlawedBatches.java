// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static io.tidemark.integration.differential.RawBatch.concat;
import static io.tidemark.integration.differential.RawBatch.field;
import static io.tidemark.integration.differential.RawBatch.varints;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Writes one batch with each flaw of its structure, uncompressed and with a codec. A flaw's name is the case of its rules. */
final class FlawedBatches {
    private static final SortedMap<String, Consumer<RawBatch>> FLAWS = new TreeMap<>();

    static {
        FLAWS.put("old-magic", batch -> batch.magic = 1);
        FLAWS.put("unknown-magic", batch -> batch.magic = 3);
        FLAWS.put("negative-magic", batch -> batch.magic = -1);
        FLAWS.put("unknown-codec", batch -> batch.attributes = 5);
        FLAWS.put("append-time", batch -> batch.attributes |= 0x08);
        FLAWS.put("transactional", batch -> batch.attributes |= 0x10);
        FLAWS.put("control", batch -> batch.attributes |= 0x20);
        FLAWS.put("delete-horizon", batch -> batch.attributes |= 0x40);
        FLAWS.put("negative-base-offset", batch -> batch.baseOffset = -1);
        FLAWS.put("largest-base-offset", batch -> batch.baseOffset = Long.MAX_VALUE);
        FLAWS.put("no-records", batch -> batch.records.clear());
        FLAWS.put("fewer-records", batch -> counted(batch, 4));
        FLAWS.put("more-records", batch -> counted(batch, 2));
        FLAWS.put("largest-count", batch -> counted(batch, Integer.MAX_VALUE));
        FLAWS.put("largest-last-delta", batch -> batch.lastOffsetDelta = Integer.MAX_VALUE);
        FLAWS.put("negative-producer", batch -> batch.from(-2, 0, 0));
        FLAWS.put("negative-epoch", batch -> batch.from(Long.MAX_VALUE - 1 - batch.codec.id, -1, 0));
        FLAWS.put("negative-sequence", batch -> batch.from(Long.MAX_VALUE, 0, -1));
        FLAWS.put("equal-deltas", batch -> batch.records.forEach(record -> record.offsetDelta = 0));
    }

    static {
        FLAWS.put("negative-key-length", batch -> {
            batch.last().key = null;
            batch.last().keyLength = -2;
        });
        FLAWS.put("negative-value-length", batch -> {
            batch.last().value = null;
            batch.last().valueLength = Integer.MIN_VALUE;
        });
        FLAWS.put("long-key", batch -> batch.last().keyLength = Integer.MAX_VALUE);
        FLAWS.put("long-value", batch -> batch.last().valueLength = 100);
        FLAWS.put("short-record", batch -> batch.last().length = 3);
        FLAWS.put("long-record", batch -> batch.last().length = 100);
        FLAWS.put("negative-record-length", batch -> batch.last().length = -1);
        FLAWS.put("padded-record", batch -> batch.last().headers = varints(0, 0));
        FLAWS.put("negative-header-count", batch -> batch.last().headers = varints(-1));
        FLAWS.put("missing-header", batch -> batch.last().headers = varints(Integer.MAX_VALUE));
        FLAWS.put(
                "null-header-key",
                batch -> batch.last().headers = concat(varints(1), field(null, null), field("x", null)));
        FLAWS.put("padded-varint", batch -> batch.last().headers = new byte[] {(byte) 0x80, (byte) 0x80, 0});
        FLAWS.put("endless-varint", batch -> batch.last().headers = new byte[] {-1, -1, -1, -1, -1, -1});
    }

    static {
        FLAWS.put("empty-payload", batch -> batch.payload = plain -> new byte[0]);
        FLAWS.put("garbage-payload", batch -> batch.payload = plain -> concat(plain, plain, plain));
        FLAWS.put(
                "truncated-payload",
                batch -> batch.payload = plain -> batch.compress(Arrays.copyOf(plain, plain.length - 1)));
        FLAWS.put("trailing-byte", batch -> batch.payload = plain -> batch.compress(concat(plain, new byte[1])));
        FLAWS.put("partial-second-batch", batch -> batch.framing = bytes -> concat(bytes, Arrays.copyOf(bytes, 30)));
        FLAWS.put("zero-length", batch -> batch.framing = bytes -> withLength(bytes, 0));
        FLAWS.put("negative-length", batch -> batch.framing = bytes -> withLength(bytes, -1));
        FLAWS.put("short-length", batch -> batch.framing = bytes -> withLength(Arrays.copyOf(bytes, 42), 30));
        FLAWS.put("largest-length", batch -> batch.framing = bytes -> withLength(bytes, Integer.MAX_VALUE));
    }

    private final Client client;
    private final TopicSteps topics;

    FlawedBatches(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    private static void counted(RawBatch batch, int count) {
        batch.count = count;
        batch.lastOffsetDelta = count - 1;
    }

    private static byte[] withLength(byte[] batch, int length) {
        ByteBuffer.wrap(batch).putInt(Long.BYTES, length);
        return batch;
    }

    /** The seed selects the codec. */
    void writeAll(int seed) {
        String topic = topics.addAndAwait("flawed", 1, client.tag(Client.UNDONE, Map.of()));
        CompressionType codec = CompressionType.forId(1 + seed % 4);
        FLAWS.forEach((name, flaw) -> {
            write(topic, name, flaw, CompressionType.NONE);
            write(topic, "compressed-" + name, flaw, codec);
        });
        topics.remove(topic);
    }

    /** Offsets count from the log end before the write, since the systems do not store the same batches. */
    private void write(String topic, String name, Consumer<RawBatch> flaw, CompressionType codec) {
        RawBatch batch = new RawBatch(codec, 3, client.names.time(0));
        flaw.accept(batch);
        long start = DataSteps.offset(client, topic, 0, ListOffsetsRequest.LATEST_TIMESTAMP);
        ProduceResponseData response = client.ask(DataSteps.produceRequest(client, topic, Map.of(0, batch.build())));
        long added = DataSteps.offset(client, topic, 0, ListOffsetsRequest.LATEST_TIMESTAMP) - start;
        String outcome = response.responses().stream()
                .map(results -> results.partitionResponses().get(0))
                .map(result -> result.errorCode() == 0
                        ? "stored@" + (result.baseOffset() - start)
                        : Errors.forCode(result.errorCode()).name())
                .findFirst()
                .orElse("CONNECTION_CLOSED");
        client.expect("flawed");
        client.describeNext(batch.toString());
        client.observe("flawed/0/" + name, added == 0 ? outcome : outcome + "+" + added + stored(topic, start));
    }

    private String stored(String topic, long start) {
        List<String> offsets = new ArrayList<>();
        try {
            DataSteps.records(client.ask(DataSteps.read(client, topic, 0, start)))
                    .records()
                    .forEach(record -> offsets.add(String.valueOf(record.offset() - start)));
        } catch (KafkaException | IllegalArgumentException unreadable) {
            return "(unreadable)";
        }
        return "(" + String.join(",", offsets) + ")";
    }
}
