// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import org.jspecify.annotations.Nullable;

/**
 * What came of a key or value that names a schema: either its {@code json} or a {@code problem}.
 *
 * @param format "Avro", "Protobuf" or "JSON Schema"; null if there is a problem
 */
public record Decoding(
        int schemaId,
        @Nullable String format,
        @Nullable String json,
        @Nullable String problem) {}
