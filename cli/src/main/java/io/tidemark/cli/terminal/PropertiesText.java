// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** Formats settings as a {@code .properties} file. Unlike {@link java.util.Properties}, it sorts them and keeps colons readable. */
public final class PropertiesText {
    private PropertiesText() {}

    /** Returns ASCII, because Tidemark reads such files as UTF-8 and Kafka as Latin-1. Keys must need no escapes. */
    public static String of(Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(settings).forEach((key, value) -> {
            text.append(key).append('=');
            value.chars()
                    .forEach(c -> text.append(
                            c < ' ' || c > '~' || c == '\\'
                                    ? "\\u" + HexFormat.of().toHexDigits((char) c)
                                    : Character.toString(c)));
            text.append('\n');
        });
        return text.toString();
    }
}
