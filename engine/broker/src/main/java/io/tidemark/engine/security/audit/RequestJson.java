// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.text.ControlCharacters;
import java.util.List;

/** Renders one admin request within a size limit. Hides binary fields other than topic ids, and text that may be a credential. */
final class RequestJson {
    private static final int TEXT_MAX_CHARS = 300;
    private static final JsonPrimitive HIDDEN = new JsonPrimitive("[hidden]");

    /** Enough for the largest change of users, ACLs or quotas. */
    private int valuesLeft = 16_000;

    private int charsLeft = 600_000;

    private RequestJson() {}

    static JsonObject of(Message request) {
        return new RequestJson().object(request);
    }

    /** Shortens text from a client and escapes it, because tools print JSON strings raw. Valid names stay complete. */
    static String bounded(String text) {
        String escaped = ControlCharacters.escape(text.substring(0, Math.min(text.length(), TEXT_MAX_CHARS + 1)));
        return escaped.length() <= TEXT_MAX_CHARS ? escaped : escaped.substring(0, TEXT_MAX_CHARS) + "...";
    }

    /** Includes zeros, which protobuf treats as absent: partition 0 and broker 0 are real. */
    private JsonObject object(Message message) {
        JsonObject json = new JsonObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = message.getField(field);
            if (value instanceof List<?> list) {
                if (!list.isEmpty()) {
                    json.add(field.getName(), field.getName().endsWith("client_configs") ? HIDDEN : array(field, list));
                }
            } else if (isMisplacedSecret(message, field)) {
                json.add(field.getName(), HIDDEN);
            } else if (message.hasField(field) || (value instanceof Number && !field.hasPresence())) {
                json.add(field.getName(), value(field, value));
            }
        }
        return json;
    }

    /** Rejected requests are recorded too, such as one that sets Kafka's {@code sasl.jaas.config} or has a password in an address. */
    private static boolean isMisplacedSecret(Message message, FieldDescriptor field) {
        if (message instanceof MapEntry<?, ?> config) {
            return field.getName().equals("value")
                    && !KafkaTopicConfigs.isKnown(String.valueOf(config.getKey()))
                    && GroupConfigs.named(String.valueOf(config.getKey())) == null
                    && !String.valueOf(config.getValue()).matches("FATAL|ERROR|WARN|INFO|DEBUG|TRACE")
                    && !Sites.PRIMARY_RACK.equals(config.getKey())
                    && !StoredLimits.isLimit(String.valueOf(config.getKey()))
                    && !ReplicationThrottles.isRate(String.valueOf(config.getKey()));
        }
        return field.getName().equals("source")
                && message.getField(field) instanceof String address
                && address.contains("@");
    }

    private JsonArray array(FieldDescriptor field, List<?> values) {
        JsonArray json = new JsonArray();
        for (Object value : values) {
            if (valuesLeft <= 0 || charsLeft <= 0) {
                json.add("[" + (values.size() - json.size()) + " more]");
                break;
            }
            json.add(value(field, value));
        }
        return json;
    }

    private JsonElement value(FieldDescriptor field, Object value) {
        valuesLeft--;
        return switch (field.getJavaType()) {
            case MESSAGE -> object((Message) value);
            case BYTE_STRING ->
                field.getName().equals("topic_id")
                        ? text(Uuids.of((ByteString) value).toString())
                        : HIDDEN;
            case BOOLEAN -> new JsonPrimitive((Boolean) value);
            case INT, LONG -> new JsonPrimitive((Number) value);
            default -> text(value.toString());
        };
    }

    private JsonPrimitive text(String value) {
        String text = bounded(value);
        charsLeft -= text.length();
        return new JsonPrimitive(text);
    }
}
