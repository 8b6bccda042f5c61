// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A Markdown page and the code in it. */
record Page(String text) {
    private static final List<String> IMPORTS = List.of(
            "java.time",
            "java.util",
            "java.util.concurrent",
            "io.tidemark.client",
            "io.tidemark.client.admin",
            "io.tidemark.client.consumer",
            "io.tidemark.client.metadata",
            "io.tidemark.client.producer",
            "io.tidemark.client.serialization",
            "io.tidemark.testkit",
            "io.tidemark.v1");

    /** All code blocks in a language, joined in order. */
    String code(String language) {
        return blocksAfter("```" + language);
    }

    /** The shell blocks that follow a "tested" comment. Others need root, several hosts or a build. */
    String commands() {
        return blocksAfter("<!-- tested -->\n```sh");
    }

    /** The Java blocks as the body of one main method. */
    String javaProgram() {
        return IMPORTS.stream().map(name -> "import " + name + ".*;\n").collect(Collectors.joining())
                // The generated API has an Admin too.
                + "import io.tidemark.client.admin.Admin;\n"
                + "class Guide { public static void main(String[] args) throws Exception {\n" + code("java") + "}}\n";
    }

    private String blocksAfter(String opening) {
        String code = Pattern.compile(Pattern.quote(opening) + "\n(.*?)```", Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        assertThat(code).as("blocks after %s", opening).isNotEmpty();
        return code;
    }
}
