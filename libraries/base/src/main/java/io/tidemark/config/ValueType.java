// SPDX-License-Identifier: Apache-2.0
package io.tidemark.config;

import io.tidemark.text.Durations;
import io.tidemark.text.Sizes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The values that a setting accepts. Reading takes two steps, so that stored configs hold only the canonical form, which every
 * version can parse: {@code 7d} becomes {@code 604800000}, and that becomes a number.
 *
 * @param <T> the parsed value
 * @param description the valid values, worded to follow "must be"
 * @param normalizer rewrites user input in canonical form; may throw like the parser
 * @param parser reads the canonical form; throws {@link IllegalArgumentException} with the reason, usually "must be ..."
 */
public record ValueType<T>(String description, UnaryOperator<String> normalizer, Function<String, T> parser) {
    /** Any text, including the empty string. */
    public static final ValueType<String> TEXT = of("any text", text -> text);

    /** {@code true} or {@code false}. */
    public static final ValueType<Boolean> BOOLEAN = oneOf("true", "false").map(Boolean::valueOf);

    /** A number from 0 to 1. */
    public static final ValueType<Double> RATIO = of("", ValueType::parseRatio).describedAs("a number from 0 to 1");

    /** A type with one spelling per value. */
    public static <T> ValueType<T> of(String description, Function<String, T> parser) {
        return new ValueType<>(description, UnaryOperator.identity(), parser);
    }

    /** A whole number; both bounds are inclusive. */
    public static ValueType<Long> number(long min, long max) {
        return bounded("a whole number", "", min, max, Long::parseLong);
    }

    /** Milliseconds; users may also write a unit, see {@link Durations}. Both bounds are inclusive. */
    public static ValueType<Long> millis(long min, long max) {
        return bounded("milliseconds", ", or a duration such as 30s or 7d", min, max, Durations::parseMillis);
    }

    /** Bytes; users may also write a unit, see {@link Sizes}. Both bounds are inclusive. */
    public static ValueType<Long> bytes(long min, long max) {
        return bounded("bytes", ", or a size such as 10MB or 1GiB", min, max, Sizes::parseBytes);
    }

    /** A limit of the given type, or -1 for none. */
    public static ValueType<Long> unlimitedOr(ValueType<Long> limit) {
        return new ValueType<Long>("", limit.normalizer, text -> text.equals("-1") ? -1L : limit.parser.apply(text))
                .describedAs("-1 for no limit, or " + limit.description);
    }

    /** One of at least two lower-case choices. Users may write any letter case, and a space after a comma. */
    public static ValueType<String> oneOf(String... choices) {
        List<String> valid = List.of(choices);
        int last = valid.size() - 1;
        String description = String.join(", ", valid.subList(0, last)) + " or " + valid.get(last);
        return new ValueType<>(
                description,
                text -> spelledAsIn(valid, text.toLowerCase(Locale.ROOT).replace(", ", ",")),
                text -> {
                    if (!valid.contains(text)) {
                        throw new IllegalArgumentException("must be " + description);
                    }
                    return text;
                });
    }

    /** A constant of an enum, by its lower-case name. */
    public static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type) {
        return oneOf(Stream.of(type.getEnumConstants())
                        .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                        .toArray(String[]::new))
                .map(text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT)));
    }

    /** Returns this type with a conversion, or a further check, after parsing. */
    public <R> ValueType<R> map(Function<T, R> conversion) {
        return new ValueType<>(description, normalizer, parser.andThen(conversion));
    }

    /** Returns this type with the empty string standing for no value. */
    public ValueType<Optional<T>> optional() {
        return new ValueType<>(
                description + ", or empty",
                normalizer,
                text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.apply(text)));
    }

    /** Returns this type with another description, which also becomes the reason of every rejection. */
    public ValueType<T> describedAs(String validValues) {
        return new ValueType<>(validValues, normalizer, text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("must be " + validValues, e);
            }
        });
    }

    /** Returns the canonical form of user input. Input that has none is returned for the parser to reject. */
    public String canonical(String input) {
        try {
            return normalizer.apply(input.strip());
        } catch (IllegalArgumentException e) {
            return input.strip();
        }
    }

    private static ValueType<Long> bounded(
            String unit, String alternative, long min, long max, ToLongFunction<String> reader) {
        boolean open = max == Long.MAX_VALUE;
        return new ValueType<Long>("", text -> Long.toString(reader.applyAsLong(text)), Long::parseLong)
                .describedAs(unit + " from " + min + (open ? "" : " to " + max) + alternative)
                .map(value -> {
                    if (value < min || value > max) {
                        throw new IllegalArgumentException("must be " + (open ? "at least " + min : min + " to " + max)
                                + (alternative.isEmpty() ? "" : " " + unit));
                    }
                    return value;
                });
    }

    private static double parseRatio(String text) {
        double value = Double.parseDouble(text);
        if (!(value >= 0 && value <= 1)) {
            throw new IllegalArgumentException("out of range");
        }
        return value;
    }

    private static String spelledAsIn(List<String> choices, String text) {
        return choices.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
    }
}
