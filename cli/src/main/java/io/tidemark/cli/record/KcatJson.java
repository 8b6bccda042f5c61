// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.terminal.JsonInput;
import java.util.List;

/** Translates the records that {@code kcat -J} prints. */
final class KcatJson {
    private KcatJson() {}

    /** Returns such a record as {@code consume -o json} prints it, and any other object unchanged. */
    static JsonObject translate(JsonObject line) {
        if (!line.has("payload") || !line.has("offset") || line.has("value")) {
            return line;
        }
        JsonObject record = line.deepCopy();
        record.add("value", record.remove("payload"));
        if (record.has("ts") && !"unknown".equals(JsonInput.text(record, "tstype"))) {
            record.add("timestampMs", record.get("ts"));
        }
        List.of("ts", "tstype", "broker").forEach(record::remove);
        if (JsonInput.isSet(record, "headers")) {
            record.add("headers", headers(JsonInput.array(record, "headers", "alternating names and values")));
        }
        return record;
    }

    private static JsonArray headers(JsonArray flat) {
        if (flat.size() % 2 != 0) {
            throw new IllegalArgumentException("\"headers\" ends with a name that has no value");
        }
        JsonArray headers = new JsonArray();
        List<JsonElement> items = flat.asList();
        for (int i = 0; i < items.size(); i += 2) {
            JsonObject header = new JsonObject();
            header.add("key", items.get(i));
            header.add("value", items.get(i + 1));
            headers.add(header);
        }
        return headers;
    }
}
