// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;

/** The settings of Kafka's brokers, and their defaults. */
final class KafkaDefaults {
    private static final Properties ALL = new Properties();

    static {
        try (InputStream list = KafkaDefaults.class.getResourceAsStream("kafka-settings.properties")) {
            ALL.load(Objects.requireNonNull(list));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KafkaDefaults() {}

    static Set<String> names() {
        return ALL.stringPropertyNames();
    }

    static boolean has(String name) {
        return ALL.containsKey(name);
    }

    /** Whether Kafka behaves with this entry as it does without it. */
    static boolean isDefault(String name, String value) {
        return value.replace(" ", "").equalsIgnoreCase(ALL.getProperty(name));
    }
}
