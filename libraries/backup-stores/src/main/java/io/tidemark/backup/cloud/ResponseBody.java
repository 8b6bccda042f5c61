// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Checks downloads, so that a dropped connection or an ignored range is never mistaken for a corrupt object. */
final class ResponseBody {
    private ResponseBody() {}

    static void checkRange(Bucket.@Nullable Range requested, @Nullable String contentRange) {
        if (requested != null
                && requested.offset() > 0
                && (contentRange == null || !contentRange.startsWith("bytes " + requested.offset() + "-"))) {
            throw new RequestFailure(Kind.MISCONFIGURED, "the server ignored the Range header", null);
        }
    }

    static void checkSize(long bytes) {
        if (bytes > ObjectStore.BYTES_MAX) {
            throw new RequestFailure(Kind.OUT_OF_RANGE, "it exceeds " + ObjectStore.BYTES_MAX + " bytes", null);
        }
    }

    static byte[] read(InputStream body, @Nullable Long contentLength) throws IOException {
        if (contentLength == null) {
            byte[] bytes = body.readNBytes(ObjectStore.BYTES_MAX + 1);
            checkSize(bytes.length);
            return bytes;
        }
        checkSize(contentLength);
        byte[] bytes = new byte[contentLength.intValue()];
        int count = body.readNBytes(bytes, 0, bytes.length);
        if (count < bytes.length) {
            throw new EOFException("the connection closed after " + count + " of " + bytes.length + " bytes");
        }
        return bytes;
    }
}
