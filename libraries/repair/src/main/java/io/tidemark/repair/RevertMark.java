// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.Header;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The header by which a revert's record tells later runs what it has done. It counts only in a batch of the producer that it names:
 * mirrors and restores keep that id, and an application that passes the header on has another. Pure.
 *
 * @param readEndOffset the first offset that the revert had not read
 * @param origin the write whose value it repeats. The revert has undone the key's records between the two.
 */
record RevertMark(long readEndOffset, Origin origin) {
    /** Of a record that no revert has written. */
    static final RevertMark NONE = new RevertMark(Long.MAX_VALUE, Origin.NONE);

    private static final String HEADER = "tidemark.revert";
    private static final Pattern FORMAT = Pattern.compile(
            "producer=(\\d{1,19}) read=(\\d{1,18}) origin=(-1|\\d{1,18}),(-1|\\d{1,19}),(-1|\\d{1,18})");

    /** An application's write, by everything that a selection can name. */
    record Origin(long offset, long producerId, long timeMs) {
        /** Of the tombstone for a key without an earlier value. */
        static final Origin NONE = new Origin(-1, -1, -1);

        static Origin of(LogBatch batch, RecordView record) {
            RevertMark mark = RevertMark.of(batch, record);
            return mark.isPresent() ? mark.origin : new Origin(record.offset(), batch.producerId(), batch.timeMs());
        }
    }

    static RevertMark of(LogBatch batch, RecordView record) {
        for (RecordHeader header : record.hasHeaders() ? record.headers() : List.<RecordHeader>of()) {
            RevertMark mark = header.key().equals(HEADER) ? parse(header.value(), batch.producerId()) : NONE;
            if (mark.readEndOffset <= record.offset()) {
                return mark;
            }
        }
        return NONE;
    }

    private static RevertMark parse(byte @Nullable [] text, long producerId) {
        Matcher form = FORMAT.matcher(text == null ? "" : new String(text, StandardCharsets.US_ASCII));
        try {
            return form.matches() && Long.parseLong(form.group(1)) == producerId
                    ? new RevertMark(
                            Long.parseLong(form.group(2)),
                            new Origin(
                                    Long.parseLong(form.group(3)),
                                    Long.parseLong(form.group(4)),
                                    Long.parseLong(form.group(5))))
                    : NONE;
        } catch (NumberFormatException beyondLong) {
            return NONE;
        }
    }

    /** The headers with which a producer writes a value that is right for the log below the offset. */
    static List<Header> headers(KeyHistory.Value value, long readEndOffset, long producerId) {
        List<Header> headers = new ArrayList<>(value.headers);
        headers.removeIf(header -> header.key().equals(HEADER));
        String mark = "producer=" + producerId + " read=" + readEndOffset + " origin=" + value.origin.offset() + ","
                + value.origin.producerId() + "," + value.origin.timeMs();
        headers.add(new Header(HEADER, mark.getBytes(StandardCharsets.US_ASCII)));
        return headers;
    }

    boolean isPresent() {
        return readEndOffset != NONE.readEndOffset;
    }

    /** Whether the revert has undone its key's record at this offset. */
    boolean undoes(long offset) {
        return offset > origin.offset() && offset < readEndOffset;
    }
}
