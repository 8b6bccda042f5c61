// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import com.google.gson.stream.MalformedJsonException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Reads the payloads of a JSON Schema, which are JSON already. They are parsed, but not validated against the schema. */
final class JsonTextReader implements PayloadReader {
    @Override
    public String format() {
        return "JSON Schema";
    }

    @Override
    public void toJson(byte[] bytes, int start, Writer out) throws IOException {
        copy(
                new InputStreamReader(
                        new ByteArrayInputStream(bytes, start, bytes.length - start),
                        StandardCharsets.UTF_8.newDecoder()),
                out);
    }

    /** Copies one value without white space or needless escapes. Numbers keep their digits. */
    static void copy(Reader text, Writer out) throws IOException {
        JsonReader in = new JsonReader(text);
        in.setStrictness(Strictness.STRICT);
        try {
            copy(in, new JsonWriter(out), 0);
            // A strict reader fails here if anything follows.
            JsonToken unused = in.peek();
        } catch (MalformedJsonException | EOFException | CharacterCodingException invalid) {
            throw new UndecodableException("it is not valid JSON in UTF-8");
        }
    }

    static void copy(JsonReader in, JsonWriter out, int depth) throws IOException {
        PayloadReader.checkDepth(depth);
        switch (in.peek()) {
            case BEGIN_OBJECT -> {
                in.beginObject();
                out.beginObject();
                while (in.hasNext()) {
                    out.name(in.nextName());
                    copy(in, out, depth + 1);
                }
                in.endObject();
                out.endObject();
            }
            case BEGIN_ARRAY -> {
                in.beginArray();
                out.beginArray();
                while (in.hasNext()) {
                    copy(in, out, depth + 1);
                }
                in.endArray();
                out.endArray();
            }
            case NUMBER -> out.jsonValue(in.nextString());
            case BOOLEAN -> out.value(in.nextBoolean());
            case NULL -> {
                in.nextNull();
                out.nullValue();
            }
            default -> out.value(in.nextString());
        }
    }
}
