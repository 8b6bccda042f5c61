// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The examples of the pages in {@code docs/operations}. */
final class Manual {
    private static final Pattern CODE = Pattern.compile("```\\w+\n(.*?)```|`([^`]+)`", Pattern.DOTALL);

    private Manual() {}

    /** The only code block or span of a page that contains a text. */
    static String example(String page, String text) throws IOException {
        List<String> found = CODE.matcher(Files.readString(Tools.ROOT.resolve("docs/operations/" + page)))
                .results()
                .map(code -> code.group(code.group(1) == null ? 2 : 1).strip())
                .filter(code -> code.contains(text))
                .toList();
        assertThat(found).as("examples with '%s' in %s", text, page).hasSize(1);
        return found.get(0);
    }
}
