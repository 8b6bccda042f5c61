// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Body of a TRUNCATE record, always the first of its segment. It sets the log end, overriding earlier segments.
 *
 * @param endOffset the log end after the truncation
 * @param lastEpoch the last epoch that survived the truncation; -1 for none
 * @param restart whether the log is reset to be empty at {@code endOffset}, which may then be above its former end
 */
public record TailMarker(long endOffset, int lastEpoch, boolean restart) {
    private static final int BYTES = 13;

    public ByteBuffer toBody() {
        ByteBuffer body = ByteBuffer.allocate(BYTES);
        return body.putLong(endOffset)
                .putInt(lastEpoch)
                .put((byte) (restart ? 1 : 0))
                .flip();
    }

    /** Reads a body at the buffer's position. */
    public static TailMarker read(ByteBuffer in) {
        return new TailMarker(in.getLong(), in.getInt(), in.get() == 1);
    }

    /** The body of a record; null when it is not one. */
    public static @Nullable TailMarker of(ByteBuffer record, int bodyAt, int bodyBytes) {
        return bodyBytes == BYTES ? read(record.slice(bodyAt, BYTES)) : null;
    }
}
