// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Overwrites the frames that no replay needs, so that erased records do not stay in the ring. Journal thread, except for requests. */
final class Wipes {
    private final AtomicLong requested = new AtomicLong();
    private volatile long finished;
    private long serving;
    /** The frames below this position are overwritten. */
    private long wipedEnd;
    /** Where the frames ended when the current wipe began. */
    private long wantedEnd;

    Wipes(long position) {
        wipedEnd = position;
        wantedEnd = position;
    }

    /** The result tells whether every frame that precedes this call is overwritten. */
    BooleanSupplier request() {
        long number = requested.incrementAndGet();
        return () -> finished >= number;
    }

    boolean awaitsCheckpoint(JournalHeader header) {
        return header.checkpoint() < wantedEnd;
    }

    /** Overwrites at most one buffer, so that commits continue in between. Returns whether to call it again at once. */
    boolean step(RingFile file, JournalHeader header, long head, ByteBuffer scratch) throws IOException {
        if (finished == serving) {
            serving = requested.get();
            wantedEnd = finished == serving ? wantedEnd : head;
        }
        if (finished == serving || awaitsCheckpoint(header)) {
            return false;
        }
        // Later frames have replaced the earlier ones.
        wipedEnd = Math.max(wipedEnd, head - header.capacity());
        if (wipedEnd < wantedEnd) {
            int bytes = (int) Math.min(scratch.capacity(), wantedEnd - wipedEnd);
            file.write(RingFile.zeroed(scratch).limit(bytes), wipedEnd, header.capacity());
            wipedEnd += bytes;
        } else {
            finished = serving;
        }
        return true;
    }
}
