// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.text.Durations;
import io.tidemark.text.Sizes;
import java.util.function.LongSupplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters for options that accept a unit. */
public final class Units {
    private Units() {}

    /** Bytes: {@code 1024} or {@code 1KiB}. */
    public static final class Bytes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> Sizes.parseBytes(text));
        }
    }

    /** Bytes per second: {@code 10MB} or {@code 10MB/s}. */
    public static final class ByteRate implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> Sizes.parseBytes(text.replaceFirst("/s$", "")));
        }
    }

    /** Milliseconds: {@code 1500} or {@code 1.5s}. */
    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> Durations.parseMillis(text));
        }
    }

    /** Milliseconds, where a number without a unit is seconds: {@code 600} or {@code 10m}. */
    public static final class SecondsAsMillis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> Durations.parseMillis(text, 1_000));
        }
    }

    /** A backup's history in milliseconds. Guessing the unit of "30", or reading "6M" as minutes, would delete backups. */
    public static long historyMs(String option, String text) {
        String duration = text.strip();
        if (!duration.equals("0") && duration.matches("-.*|.*[\\d.]|[\\d.\\s]+M")) {
            throw CommandException.usage(
                    option + " " + text + " is negative or has no clear unit; write it as 30d, 12h or 90m");
        }
        try {
            return Durations.parseMillis(duration, 1);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(option + ": " + e.getMessage());
        }
    }

    private static long converted(LongSupplier parser) {
        try {
            return parser.getAsLong();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
