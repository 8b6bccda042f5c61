// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One line of {@code access-rules.txt}.
 *
 * @param needs "open", "node", or ACLs such as {@code TOPIC:READ} separated by spaces
 * @param reveals for a listing, the name that a permitted caller sees; otherwise empty
 */
record AccessRule(String protocol, String method, String needs, String request, String reveals) {
    /** A forbidden topic id looks unknown. */
    private static final Pattern DENIAL =
            Pattern.compile("NOT_AUTHORIZED|PERMISSION_DENIED|AUTHORIZATION_FAILED|no topic with id|UNKNOWN_TOPIC_ID");

    /** Rules with the same ACLs are adjacent, which saves ACL changes. */
    static List<AccessRule> all() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/access-rules.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> (line.replaceFirst(" ", "|") + "|").split(" *\\| *", -1))
                .map(cells -> new AccessRule(cells[0], cells[1], cells[2], cells[3], cells[4]))
                .sorted(Comparator.comparing(AccessRule::needs))
                .toList();
    }

    List<String> acls() {
        return needs.contains(":") ? List.of(needs.split(" ", -1)) : List.of();
    }

    boolean isServed(String response) {
        if (protocol.equals("http")) {
            return !response.startsWith("HTTP 40");
        }
        return reveals.isEmpty() ? !DENIAL.matcher(response).find() : response.contains(reveals);
    }

    @Override
    public String toString() {
        return protocol + " " + method + " " + request;
    }
}
