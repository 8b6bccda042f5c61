// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import io.tidemark.client.metadata.MonotonicClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes keys and values in Confluent's wire format: a zero byte, a schema id of four bytes, and the payload. Thread-safe. */
public final class RecordDecoder {
    /** Decodes nothing. */
    public static final RecordDecoder NONE = new RecordDecoder(null);

    static final int BYTES_MAX = 2 << 20;

    private static final int HEADER_BYTES = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final @Nullable SchemaCache schemas;

    RecordDecoder(@Nullable SchemaCache schemas) {
        this.schemas = schemas;
    }

    /**
     * Decodes with the schemas of one registry, which it contacts on first use.
     *
     * @param urls of the same registry, tried in turn
     * @param credentials USER:PASSWORD for basic authentication; null for none
     * @param showsDecimals whether a Protobuf decimal of Kafka Connect is a number, instead of what Protobuf's mapping gives
     */
    public static RecordDecoder of(List<URI> urls, @Nullable String credentials, boolean showsDecimals) {
        return new RecordDecoder(new SchemaCache(
                new RegistryClient(urls, credentials, TIMEOUT, InetAddress::getByName),
                MonotonicClock::nowMs,
                showsDecimals));
    }

    /** Null if the key names no schema. May wait for the registry. */
    public @Nullable Decoding key(String topic, byte @Nullable [] bytes) {
        return decode(topic, bytes, SchemaCache.Part.KEY);
    }

    /** Null if the value names no schema. May wait for the registry. */
    public @Nullable Decoding value(String topic, byte @Nullable [] bytes) {
        return decode(topic, bytes, SchemaCache.Part.VALUE);
    }

    private @Nullable Decoding decode(String topic, byte @Nullable [] bytes, SchemaCache.Part part) {
        if (schemas == null || bytes == null || bytes.length < HEADER_BYTES || bytes[0] != 0) {
            return null;
        }
        int id = ByteBuffer.wrap(bytes).getInt(1);
        if (id <= 0) {
            // Small numbers of eight bytes start like this.
            return null;
        }
        try {
            if (bytes.length > BYTES_MAX) {
                throw new UndecodableException("it is larger than " + (BYTES_MAX >> 20) + " MiB");
            }
            PayloadReader reader = schemas.reader(id, topic, part);
            LimitedText json = new LimitedText();
            reader.toJson(bytes, HEADER_BYTES, json);
            return new Decoding(id, reader.format(), json.toString(), null);
        } catch (IOException | RuntimeException | StackOverflowError invalid) {
            return new Decoding(
                    id,
                    null,
                    null,
                    UndecodableException.of("it does not match the schema", invalid)
                            .getMessage());
        }
    }
}
