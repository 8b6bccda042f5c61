// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.v1.DeltaRecord;
import java.lang.ref.WeakReference;

/** A remembered change. It is kept serialized, which takes far less heap than its objects and has a known size. */
final class FeedStep {
    private static final int OVERHEAD_BYTES = 128;

    private final long fromIndex;
    private final long toIndex;
    private final byte[] serialized;
    /** Shared by the followers until the next garbage collection. */
    private WeakReference<DeltaRecord> parsed;

    FeedStep(ClusterDelta delta) {
        DeltaRecord encoded = MetadataCodec.toProto(delta);
        this.fromIndex = delta.fromIndex();
        this.toIndex = delta.toIndex();
        this.serialized = encoded.toByteArray();
        this.parsed = new WeakReference<>(encoded);
    }

    long fromIndex() {
        return fromIndex;
    }

    long toIndex() {
        return toIndex;
    }

    long heapBytes() {
        return OVERHEAD_BYTES + (long) serialized.length;
    }

    /** For the pushing thread only. */
    DeltaRecord encoded() {
        DeltaRecord encoded = parsed.get();
        if (encoded == null) {
            try {
                encoded = DeltaRecord.parseFrom(serialized);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("failed to parse the metadata change to index " + toIndex, e);
            }
            parsed = new WeakReference<>(encoded);
        }
        return encoded;
    }
}
