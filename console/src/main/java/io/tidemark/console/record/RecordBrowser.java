// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.console.http.Query;
import io.tidemark.console.record.internal.RecordRoutes;
import io.tidemark.console.schema.internal.RecordDecoder;
import io.tidemark.console.source.ClusterSource;

/** Reads one page of a partition's records, or of several partitions merged by timestamp. Thread-safe. */
public final class RecordBrowser {
    private final RecordRoutes routes;

    public RecordBrowser(ClusterSource source) {
        this.routes = new RecordRoutes(source, RecordDecoder.NONE);
    }

    /** Takes {@code name}, and optionally {@code partition} and {@code from} with {@code offset} or {@code time}. */
    public Object read(Query query) {
        return routes.page(query);
    }
}
