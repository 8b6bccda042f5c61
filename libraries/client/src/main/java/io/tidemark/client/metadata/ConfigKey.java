// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The public view of one client {@link io.tidemark.config.Setting}.
 *
 * @param <T> type of its value
 * @param name Kafka's name
 * @param defaultText value when it is not set; null when it must be set
 * @param legal the legal values in words
 * @param documentation what it does, one or two sentences
 * @param parser reads a value; throws {@link IllegalArgumentException} when it is not legal
 */
public record ConfigKey<T>(
        String name, @Nullable String defaultText, String legal, String documentation, Function<String, T> parser) {

    T parse(String text) {
        return parser.apply(text.strip());
    }
}
