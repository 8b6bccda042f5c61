// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static io.tidemark.integration.differential.RawBatch.concat;
import static io.tidemark.integration.differential.RawBatch.field;
import static io.tidemark.integration.differential.RawBatch.varints;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** Crosses topic configs with extreme values in every field of a readable batch. Each step has a topic of its own. */
final class RecordSteps {
    private static final String MAX = String.valueOf(Long.MAX_VALUE);
    private static final long HOUR_MS = 3_600_000;
    private static final int BATCHES = 14;
    private static final String TIGHT_LIMIT = "1060";

    /** A header name that is not UTF-8, and the replacement character that Kafka decodes it to. Each follows its length. */
    private static final byte[] INVALID_NAME = {2, (byte) 0xFF};

    private static final byte[] REPLACED_NAME = {6, (byte) 0xEF, (byte) 0xBF, (byte) 0xBD};

    /** The configs that decide whether and how a batch is stored. The sizes are within reach of {@link #value}. */
    private static final SortedMap<String, List<String>> DECISIVE = new TreeMap<>(Map.of(
            "cleanup.policy", List.of("compact", "compact,delete", "delete", ""),
            "compression.type", List.of("uncompressed", "gzip", "snappy", "lz4", "zstd", "producer"),
            "max.decompressed.message.bytes", List.of("1000", "1000", "1"),
            "max.message.bytes", List.of(TIGHT_LIMIT, TIGHT_LIMIT, "2000000"),
            "message.timestamp.type", List.of("LogAppendTime", "LogAppendTime", "CreateTime"),
            "message.timestamp.after.max.ms", List.of("0", "7200000", MAX, MAX),
            "message.timestamp.before.max.ms", List.of("1800000", "7200000", "9000000000000", MAX)));

    /** The others, with values that remove no record during the step. */
    private static final List<String> OTHERS = List.of(
            "compression.gzip.level=1",
            "compression.lz4.level=17",
            "compression.zstd.level=-5",
            "delete.retention.ms=0",
            "file.delete.delay.ms=0",
            "flush.messages=1",
            "flush.ms=0",
            "index.interval.bytes=0",
            "max.message.bytes=0",
            "min.cleanable.dirty.ratio=1",
            "min.insync.replicas=2",
            "retention.bytes=" + MAX,
            "retention.ms=" + MAX,
            "segment.bytes=2097152",
            "segment.index.bytes=1024",
            "segment.jitter.ms=1",
            "segment.ms=" + MAX,
            "unclean.leader.election.enable=true");

    private static final List<String> ANY_VALUES = List.of(
            "-3",
            "-2",
            "-1",
            "0",
            "1",
            "3",
            "4",
            "9",
            "10",
            "17",
            "18",
            "22",
            "23",
            "65535",
            "1048576",
            "2147483647",
            "2147483648",
            MAX,
            "9223372036854775808",
            String.valueOf(Long.MIN_VALUE),
            "0.5",
            "1.0",
            " 5 ",
            "+7",
            "",
            "true",
            "FALSE",
            "compact",
            "compact, delete",
            "delete,delete",
            "zstd",
            "LogAppendTime",
            "*",
            "0:1");

    /** Every topic config of Kafka. */
    private static final List<String> ALL_NAMES = List.of(
            "cleanup.policy",
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.type",
            "compression.zstd.level",
            "delete.retention.ms",
            "file.delete.delay.ms",
            "flush.messages",
            "flush.ms",
            "follower.replication.throttled.replicas",
            "index.interval.bytes",
            "leader.replication.throttled.replicas",
            "local.retention.bytes",
            "local.retention.ms",
            "max.compaction.lag.ms",
            "max.decompressed.message.bytes",
            "max.message.bytes",
            "message.timestamp.after.max.ms",
            "message.timestamp.before.max.ms",
            "message.timestamp.type",
            "min.cleanable.dirty.ratio",
            "min.compaction.lag.ms",
            "min.insync.replicas",
            "preallocate",
            "remote.copy.lag.bytes",
            "remote.copy.lag.ms",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "retention.bytes",
            "retention.ms",
            "segment.bytes",
            "segment.index.bytes",
            "segment.jitter.ms",
            "segment.ms",
            "unclean.leader.election.enable");

    private final Client client;
    private final TopicSteps topics;

    RecordSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    /** Topics that are only validated, each with one config and any value. */
    void validateConfigs(Dice dice) {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(30_000);
        List<String> configs = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            String name = dice.anyOf(ALL_NAMES);
            String value = dice.anyOf(ANY_VALUES);
            configs.add(name + "=" + value);
            // The topic's name lets a report show its config.
            String topic = name + "_" + value.replaceAll("[^\\w.-]", "_");
            if (configs.indexOf(name + "=" + value) == i) {
                request.topics()
                        .add(TopicSteps.topic(
                                client.names.of(topic.substring(Math.max(0, topic.length() - 40))),
                                1,
                                Map.of(name, value)));
            }
        }
        client.<CreateTopicsResponseData>call(
                request, client.version(ApiKeys.CREATE_TOPICS), response -> response.topics()
                        .forEach(topic -> topic.setTopicId(Uuid.ZERO_UUID).setConfigs(List.of())));
    }

    void write(Dice dice) {
        Map<String, String> configs = new TreeMap<>();
        DECISIVE.forEach((name, values) -> {
            if (dice.oneIn(3)) {
                configs.put(name, dice.anyOf(values));
            }
        });
        String[] other = dice.anyOf(OTHERS).split("=", -1);
        configs.put(other[0], other[1]);
        // Kafka's lookups fail on a record above the limit, which it stores if it compresses the batch itself.
        boolean allowsLookups = !configs.getOrDefault("cleanup.policy", "").contains("compact")
                && !(configs.containsKey("compression.type") && configs.containsKey("max.decompressed.message.bytes"));
        String topic = topics.addAndAwait("records", 1, client.tag(configs.toString(), configs));
        int sequence = 0;
        List<Long> largestTimes = new ArrayList<>();
        for (int i = 0; i < BATCHES; i++) {
            RawBatch batch = batch(dice, configs);
            boolean isIdempotent = dice.oneIn(3);
            if (store(
                    topic,
                    isIdempotent ? batch.from(ProduceSteps.FIRST_PRODUCER_ID, Short.MAX_VALUE - 1, sequence) : batch)) {
                sequence += isIdempotent ? batch.records.size() : 0;
                largestTimes.add(batch.records.stream()
                        .mapToLong(record -> record.timestamp)
                        .max()
                        .orElseThrow());
            }
        }
        // If no record has a timestamp, Kafka looks for one of -1 in the first batch only.
        boolean findsLargest =
                largestTimes.isEmpty() || largestTimes.get(0) >= -1 || Collections.max(largestTimes) != -1;
        for (int i = findsLargest ? 0 : 1; i < 4 && allowsLookups; i++) {
            long time = i == 0 ? ListOffsetsRequest.MAX_TIMESTAMP : Math.max(0, timestamp(dice));
            DataSteps.listOffsets(client, DataSteps.offsetRequest(topic, 0, time), (short) 7);
        }
        topics.remove(topic);
    }

    /** Writes a batch, and reads it back if it is acknowledged. */
    private boolean store(String topic, RawBatch batch) {
        short version = client.version(ApiKeys.PRODUCE);
        client.describeNext(batch.toString());
        ProduceResponseData response =
                client.call(DataSteps.produceRequest(client, topic, Map.of(0, batch.build())), version);
        var result = response.responses().iterator().next().partitionResponses().get(0);
        if (result.errorCode() == 0) {
            client.describeNext(batch.toString());
            client.<FetchResponseData>call(
                    DataSteps.read(client, topic, 0, result.baseOffset()),
                    (short) 12,
                    fetched -> fetched.responses().get(0).partitions().get(0).setAbortedTransactions(List.of()));
        }
        return result.errorCode() == 0;
    }

    private RawBatch batch(Dice dice, Map<String, String> configs) {
        RawBatch batch = new RawBatch(
                dice.oneIn(3) ? CompressionType.NONE : dice.any(CompressionType.values()),
                dice.mostly(dice.any(1, 1, 2, 3), 64, 65),
                client.names.time(dice.below(100)));
        String storedCodec =
                configs.getOrDefault("compression.type", "producer").replace("uncompressed", "none");
        boolean isRebuilt = !List.of("producer", batch.codec.name).contains(storedCodec);
        // Kafka replaces an invalid header name when it rebuilds a batch, which can take the batch over a tight limit.
        byte[] oddName =
                isRebuilt && TIGHT_LIMIT.equals(configs.get("max.message.bytes")) ? REPLACED_NAME : INVALID_NAME;
        boolean hasOddTimes = dice.oneIn(2);
        for (RawBatch.Entry record : batch.records) {
            record.timestamp = hasOddTimes && dice.oneIn(2) ? timestamp(dice) : client.names.time(dice.below(100));
            record.key = dice.oneIn(6) ? dice.any(null, "", "k".repeat(64)) : "k";
            record.value = value(dice, batch.records.size());
            record.attributes = dice.mostly(0, 1, 0xFF);
            record.headers = dice.oneIn(5) ? headers(dice, oddName) : record.headers;
        }
        batch.baseTimestamp = dice.oneIn(6) ? timestamp(dice) : batch.records.get(0).timestamp;
        batch.maxTimestamp = dice.oneIn(5) ? timestamp(dice) : null;
        batch.leaderEpoch = dice.mostly(-1, 0, Integer.MAX_VALUE, Integer.MIN_VALUE);
        batch.attributes |= dice.oneIn(8) ? dice.any(0x80, 0x100, 0x8000) : 0;
        if (isRebuilt) {
            // Kafka fails on a timestamp below -1 when it rebuilds a batch, and corrects offset deltas only then.
            batch.records.forEach(record -> record.timestamp = Math.max(-1, record.timestamp));
        }
        if (isRebuilt && dice.oneIn(4)) {
            int delta = dice.any(0, -1, 7, Integer.MAX_VALUE);
            batch.records.forEach(record -> record.offsetDelta = dice.oneIn(2) ? delta : record.offsetDelta);
        }
        return batch;
    }

    /** A single record of 988 bytes fills a batch of 1,060. With 991 it has 1,000 bytes itself. */
    private static @Nullable String value(Dice dice, int count) {
        if (count == 1 && dice.oneIn(2)) {
            return "v".repeat(dice.mostly(987 + dice.below(6), 70_000, 1_048_515, 1_048_516));
        }
        return dice.any("v", "v", "v", "", null, count < 10 ? "v".repeat(1_200) : "v");
    }

    private static byte[] headers(Dice dice, byte[] oddName) {
        int count = dice.any(1, 2, 64);
        byte[] header =
                concat(dice.any(field("h", null), field("", null), oddName), field(dice.any("x", "", null), null));
        return concat(varints(count), concat(Collections.nCopies(count, header).toArray(byte[][]::new)));
    }

    /** None, either side of each limit, and what a producer with the wrong unit or a broken clock sends. */
    private long timestamp(Dice dice) {
        return dice.any(
                -1L,
                -2L,
                0L,
                1L,
                -86_400_000L,
                Long.MIN_VALUE,
                Long.MIN_VALUE + 1,
                Long.MAX_VALUE,
                Long.MAX_VALUE - 1,
                253_402_300_799_999L,
                253_402_300_800_000L,
                1_800_000_000_000_000L,
                1_700_000_000L,
                client.names.time(50),
                client.names.time(HOUR_MS * 3 / 4),
                client.names.time(HOUR_MS * 5 / 2),
                client.names.time(24 * HOUR_MS));
    }
}
