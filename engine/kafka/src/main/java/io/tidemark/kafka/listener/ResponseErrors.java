// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.observe.EngineMetrics;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/** Counts the error codes in responses. Kafka's message classes have no common accessor for them. Thread-safe. */
final class ResponseErrors {
    /** For each message class, the getters of its error codes and nested messages. */
    private static final Map<Class<?>, List<Method>> GETTERS = new ConcurrentHashMap<>();

    private final EngineMetrics metrics;

    ResponseErrors(EngineMetrics metrics) {
        this.metrics = metrics;
    }

    /** Produce and fetch responses are inspected without reflection. */
    void count(ApiKeys api, ApiMessage response) {
        if (response instanceof ProduceResponseData produced) {
            for (var topic : produced.responses()) {
                for (var partition : topic.partitionResponses()) {
                    count(api, partition.errorCode());
                }
            }
        } else if (response instanceof FetchResponseData fetched) {
            count(api, fetched.errorCode());
            for (var topic : fetched.responses()) {
                for (var partition : topic.partitions()) {
                    count(api, partition.errorCode());
                }
            }
        } else {
            inspect(api, response);
        }
    }

    void count(ApiKeys api, short code) {
        if (code != 0) {
            metrics.requestFailed("kafka", api.name, Errors.forCode(code).name());
        }
    }

    private void inspect(ApiKeys api, @Nullable Object value) {
        if (value instanceof Short code) {
            count(api, code);
        } else if (value instanceof Collection<?> entries) {
            entries.forEach(entry -> inspect(api, entry));
        } else if (value != null) {
            for (Method getter : GETTERS.computeIfAbsent(value.getClass(), ResponseErrors::getters)) {
                try {
                    inspect(api, getter.invoke(value));
                } catch (ReflectiveOperationException impossible) {
                    throw new IllegalStateException("cannot call " + getter, impossible);
                }
            }
        }
    }

    private static List<Method> getters(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0)
                .filter(method -> method.getName().matches("errorCode|.+ErrorCode")
                        || holdsMessages(method.getGenericReturnType()))
                .toList();
    }

    /** A list of messages, or one of the generated collection classes. */
    private static boolean holdsMessages(Type type) {
        if (type instanceof ParameterizedType list) {
            return list.getActualTypeArguments()[0] instanceof Class<?> element
                    && Message.class.isAssignableFrom(element);
        }
        return type instanceof Class<?> collection && Collection.class.isAssignableFrom(collection);
    }
}
