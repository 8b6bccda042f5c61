// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.ApiException.Kind;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.OffsetRange;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes of one record, which take {@code partition} and {@code offset}. */
final class WholeRecord {
    /** Of the key, the value and the headers together. */
    static final int BYTES_MAX = 16 << 20;

    /** Every byte of a record. It is JSON like any other response, so no content of a record is ever served as a document. */
    record Download(
            String topic,
            int partition,
            long offset,
            long timestampMs,
            @Nullable String keyBase64,
            @Nullable String valueBase64,
            List<DownloadedHeader> headers) {}

    record DownloadedHeader(String key, @Nullable String valueBase64) {}

    private WholeRecord() {}

    static RecordPreview show(Selection selection, Query query) {
        return RecordPreview.of(read(selection, query), selection.decoder(), RecordPreview.Limits.ALONE);
    }

    static Download download(Selection selection, Query query) {
        ConsumerRecord record = read(selection, query);
        return new Download(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestampMs(),
                base64(record.key()),
                base64(record.value()),
                record.headers().stream()
                        .map(header -> new DownloadedHeader(header.key(), base64(header.value())))
                        .toList());
    }

    private static ConsumerRecord read(Selection selection, Query query) {
        if (selection.wantedCount() > 1 || !query.has("offset")) {
            throw new ApiException(Kind.INVALID, "enter the partition and the offset of the record");
        }
        long offset = query.number("offset", Long.MAX_VALUE - 1);
        Map.Entry<TopicPartition, OffsetRange> log = selection.logs().entrySet().stream()
                .findFirst()
                .orElseThrow(() -> new ApiException(Kind.UNAVAILABLE, "the partition is offline"));
        OffsetRange range =
                new OffsetRange(log.getValue().clamp(offset), log.getValue().clamp(offset + 1));
        RecordScan scan = new RecordScan(selection.consumer(), selection.decoder());
        ConsumerRecord record = scan.firstRecord(log.getKey(), range);
        if (scan.timedOut()) {
            throw new ApiException(Kind.UNAVAILABLE, "the read timed out; check the partition's leader");
        } else if (record == null) {
            throw new ApiException(
                    Kind.NOT_FOUND,
                    log.getKey() + " has no readable record at offset " + offset
                            + "; it may be unwritten, deleted, retracted, a marker, or part of an open or aborted transaction");
        }
        long bytes = length(record.key())
                + length(record.value())
                + record.headers().stream()
                        .mapToLong(header -> header.key().length() + length(header.value()) + Long.BYTES)
                        .sum();
        if (bytes > BYTES_MAX) {
            throw new ApiException(
                    Kind.INVALID,
                    "the record is larger than " + (BYTES_MAX >> 20) + " MiB; read it with 'tidemark consume'");
        }
        return record;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static @Nullable String base64(byte @Nullable [] bytes) {
        return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
    }
}
