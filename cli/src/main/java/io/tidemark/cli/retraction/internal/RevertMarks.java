// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import io.tidemark.client.Header;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header by which a revert's record says how far the log had been read, so that any later run can tell what it has overwritten.
 * Applications pass headers on, so a checksum ties it to the partition, key and value. Pure.
 */
record RevertMarks(TransferPartition partition) {
    /** The offset for a record that no revert has written. */
    static final long NONE = Long.MAX_VALUE;

    private static final String HEADER = "tidemark.revert";
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18}):([0-9a-f]{1,8})");

    /** The headers with which to write a value that is right for the log below the offset. */
    List<Header> headers(ByteBuffer key, KeyHistory.Value value, long readEndOffset) {
        List<Header> headers = new ArrayList<>(value.headers);
        headers.removeIf(header -> header.key().equals(HEADER));
        String mark = readEndOffset + ":" + checksum(key, value.bytes);
        headers.add(new Header(HEADER, mark.getBytes(StandardCharsets.US_ASCII)));
        return headers;
    }

    /** The first offset that the record's writer had not read, or {@link #NONE}. */
    long readEndOffset(RecordView record) {
        ByteBuffer key = record.key();
        if (key == null || !record.hasHeaders()) {
            return NONE;
        }
        for (RecordHeader header : record.headers()) {
            byte[] text = header.key().equals(HEADER) ? header.value() : null;
            if (text != null) {
                Matcher mark = FORMAT.matcher(new String(text, StandardCharsets.US_ASCII));
                if (mark.matches() && mark.group(2).equals(checksum(key, record.valueCopy()))) {
                    return Long.parseLong(mark.group(1));
                }
            }
        }
        return NONE;
    }

    private String checksum(ByteBuffer key, byte @Nullable [] value) {
        CRC32C crc = new CRC32C();
        crc.update(partition.topicId().toByteArray());
        crc.update(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(partition.partition())
                .putInt(value == null ? -1 : value.length)
                .flip());
        crc.update(key.duplicate());
        crc.update(value == null ? new byte[0] : value);
        return Long.toHexString(crc.getValue());
    }
}
