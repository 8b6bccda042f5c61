// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A serializer with its deserializer. The built-in ones use the same encodings as Kafka's. */
public final class Serde<T> implements Serializer<T>, Deserializer<T> {
    /** Bytes, unchanged. */
    public static final Serde<byte[]> BYTES = of((topic, value) -> value, (topic, bytes) -> bytes);

    /** UTF-8 text. Malformed bytes are an error rather than being replaced. */
    public static final Serde<String> STRING =
            of((topic, value) -> value.getBytes(StandardCharsets.UTF_8), (topic, bytes) -> StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());

    /** Four bytes, big-endian. */
    public static final Serde<Integer> INTEGER = of(
            (topic, value) -> ByteBuffer.allocate(Integer.BYTES).putInt(value).array(),
            (topic, bytes) -> exactly(Integer.BYTES, bytes).getInt());

    /** Eight bytes, big-endian. */
    public static final Serde<Long> LONG = of(
            (topic, value) -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
            (topic, bytes) -> exactly(Long.BYTES, bytes).getLong());

    /** Eight bytes of IEEE 754, big-endian. */
    public static final Serde<Double> DOUBLE = of(
            (topic, value) -> ByteBuffer.allocate(Double.BYTES).putDouble(value).array(),
            (topic, bytes) -> exactly(Double.BYTES, bytes).getDouble());

    private final Serializer<T> serializer;
    private final Deserializer<T> deserializer;

    private Serde(Serializer<T> serializer, Deserializer<T> deserializer) {
        this.serializer = serializer;
        this.deserializer = deserializer;
    }

    /** Pairs a serializer with a deserializer. */
    public static <T> Serde<T> of(Serializer<T> serializer, Deserializer<T> deserializer) {
        return new Serde<>(serializer, deserializer);
    }

    @Override
    public byte[] serialize(String topic, T value) throws IOException {
        return serializer.serialize(topic, value);
    }

    @Override
    public T deserialize(String topic, byte[] bytes) throws IOException {
        return deserializer.deserialize(topic, bytes);
    }

    private static ByteBuffer exactly(int length, byte[] bytes) throws IOException {
        if (bytes.length != length) {
            throw new IOException("expected " + length + " bytes but found " + bytes.length);
        }
        return ByteBuffer.wrap(bytes);
    }
}
