// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One allowed line of a {@link Difference}, such as {@code Produce [retry] {partition}/logAppendTimeMs: {time} -> none}. There are no
 * wildcards: the request's {@link Exchange.Case} supplies the names in braces, and the line must then be equal.
 */
record Rule(String api, String caseName, String line) {
    private static final Pattern FORMAT = Pattern.compile("(\\w+) \\[([a-z-]+)] (\\S+: \\S+ -> \\S+)");

    static Rule parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected `Api [case] path: Kafka's -> Tidemark's`, but found: " + text);
        }
        return new Rule(parts.group(1), parts.group(2), parts.group(3));
    }

    boolean allows(Exchange exchange, String found) {
        return api.equals(exchange.api())
                && exchange.cases().stream()
                        .anyMatch(each -> each.name().equals(caseName)
                                && fill(each.values()).equals(found));
    }

    private String fill(Map<String, String> values) {
        String filled = line;
        for (var value : values.entrySet()) {
            filled = filled.replace("{" + value.getKey() + "}", value.getValue());
        }
        return filled;
    }

    @Override
    public String toString() {
        return api + " [" + caseName + "] " + line;
    }
}
