// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.Decoding;
import io.tidemark.console.schema.RecordDecoder;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decodes the records that are printed, and warns once of each reason why one stays raw. */
final class DecodedRecords {
    private static final int WARNINGS_MAX = 20;

    private final RecordDecoder decoder;
    private final Consumer<String> warnings;
    private final Set<String> reported = new HashSet<>();

    DecodedRecords(RecordDecoder decoder, Consumer<String> warnings) {
        this.decoder = decoder;
        this.warnings = warnings;
    }

    @Nullable
    Decoding key(ConsumerRecord record) {
        return reporting("key", record, decoder.key(record.topic(), record.key()));
    }

    @Nullable
    Decoding value(ConsumerRecord record) {
        return reporting("value", record, decoder.value(record.topic(), record.value()));
    }

    private @Nullable Decoding reporting(String part, ConsumerRecord record, @Nullable Decoding decoding) {
        if (decoding != null
                && decoding.problem() != null
                && reported.size() < WARNINGS_MAX
                && reported.add(decoding.problem())) {
            warnings.accept("printing the " + part + " at offset " + record.offset() + " of " + record.topic() + "-"
                    + record.partition() + " raw (schema " + decoding.schemaId() + "): " + decoding.problem() + ". "
                    + (reported.size() < WARNINGS_MAX ? "Others with this reason" : "Further reasons")
                    + " are reported only by -o json.");
        }
        return decoding;
    }
}
