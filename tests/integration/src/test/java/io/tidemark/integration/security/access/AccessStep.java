// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A call of {@code access-effects.txt}, or of {@code access-rules.txt} for a method that has none there. */
record AccessStep(AccessRule call, String effect) {
    static final String NO_EFFECT = "-";

    static List<AccessStep> all() throws IOException {
        List<AccessStep> steps = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/access-effects.txt"))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] cells = line.split(" *\\| *", -1);
            List<String> words = List.of(cells[0].split(" +", -1));
            steps.add(new AccessStep(new AccessRule(words.get(0), words.get(1), "", cells[2], ""), cells[1]));
        }
        List<AccessRule> listed = steps.stream().map(AccessStep::call).toList();
        for (AccessRule rule : AccessRule.all()) {
            if (listed.stream()
                    .noneMatch(call -> call.protocol().equals(rule.protocol())
                            && call.method().equals(rule.method()))) {
                String request = rule.request().replace("orders", "$T").replace("billing", "$G");
                steps.add(new AccessStep(new AccessRule(rule.protocol(), rule.method(), "", request, ""), NO_EFFECT));
            }
        }
        return steps;
    }
}
