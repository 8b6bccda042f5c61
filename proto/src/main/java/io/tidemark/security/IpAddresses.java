// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses IP literals. {@code InetAddress} would query DNS for other text, and its rules differ between JDKs. */
public final class IpAddresses {
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern V4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern V6_GROUPS = Pattern.compile("([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,7})?");
    private static final int V6_GROUP_COUNT = 8;

    private IpAddresses() {}

    /** The address as {@code InetAddress.getHostAddress} prints it; null if the text is not an IP address. */
    public static @Nullable String canonical(String text) {
        if (V4.matcher(text).matches()) {
            return text;
        }
        int gap = text.indexOf("::");
        String head = gap < 0 ? text : text.substring(0, gap);
        String tail = gap < 0 ? "" : text.substring(gap + 2);
        if (!V6_GROUPS.matcher(head).matches() || !V6_GROUPS.matcher(tail).matches()) {
            return null;
        }
        List<String> groups = new ArrayList<>(groups(head));
        int omitted = V6_GROUP_COUNT - groups.size() - groups(tail).size();
        if (gap < 0 ? omitted != 0 : omitted < 1) {
            return null;
        }
        groups.addAll(Collections.nCopies(omitted, "0"));
        groups.addAll(groups(tail));
        return String.join(":", groups);
    }

    private static List<String> groups(String text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(":", -1))
                        .map(group -> Integer.toHexString(Integer.parseInt(group, 16)))
                        .toList();
    }
}
