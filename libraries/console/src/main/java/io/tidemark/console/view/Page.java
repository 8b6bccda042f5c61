// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.http.Query;
import java.util.List;
import java.util.function.Function;

/** Page number {@code page}, from 0, of a list of {@code total} items. */
record Page<T>(List<T> items, int page, int size, int total) {
    private static final int ROWS = 50;

    static <T> Page<T> of(List<T> all, Query query) {
        return of(all, query, ROWS);
    }

    /** A page past the end becomes the last page, since a live list can shrink. */
    static <T> Page<T> of(List<T> all, Query query, int size) {
        int page = (int) Math.min(query.number("page", Integer.MAX_VALUE), Math.max(0, all.size() - 1) / size);
        return new Page<>(all.subList(page * size, Math.min(all.size(), (page + 1) * size)), page, size, all.size());
    }

    <R> Page<R> map(Function<T, R> row) {
        return new Page<>(items.stream().map(row).toList(), page, size, total);
    }
}
