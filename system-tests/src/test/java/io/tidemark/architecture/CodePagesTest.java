// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.FindingCode;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the references of error and finding codes from their comments. Rewrite them with {@code -Dgolden.rewrite=true}. */
class CodePagesTest {
    private static final Pattern ERROR = Pattern.compile("((?:  //.*\\n)++)  ERROR_CODE_(\\w+) = (\\d+)");
    private static final Pattern FINDING = Pattern.compile("(?s)    /\\*\\*(.*?)\\*/\\s+([A-Z_]+)\\(Severity");

    @Test
    void everyErrorCodeIsExplained() throws IOException {
        List<MatchResult> codes = find(ERROR, "proto/src/main/proto/tidemark/v1/errors.proto");
        StringBuilder page = new StringBuilder("""
                # Error codes

                Generated from `errors.proto` by `CodePagesTest`. For a write, each code states whether the records are *not written*,
                *written* or *unknown*; [Errors](errors.md) explains what to do in each case.

                | Code | Number | Meaning |
                |---|---|---|
                """);
        codes.forEach(code ->
                page.append(row(code.group(2), code.group(3), code.group(1).replace("  //", ""))));

        assertThat(codes).hasSameSizeAs(ErrorCode.getDescriptor().getValues());
        check("error-codes.md", page.toString());
    }

    @Test
    void everyFindingCodeIsExplained() throws IOException {
        List<MatchResult> codes = find(FINDING, "diagnostics/src/main/java/io/tidemark/diagnostics/FindingCode.java");
        StringBuilder page = new StringBuilder("""
                # Finding codes

                Generated from `FindingCode` by `CodePagesTest`. `cluster health`, [`doctor`](../operations/doctor.md) and `broker can-stop`
                report these, each with its resource and a remedy.

                | Code | Severity | Meaning |
                |---|---|---|
                """);
        codes.stream()
                .map(code -> row(
                        code.group(2),
                        FindingCode.valueOf(code.group(2)).severity().name().toLowerCase(Locale.ROOT),
                        code.group(1).replace(" * ", " ").replaceAll("\\{@\\w+ (.*?)}", "`$1`")))
                .sorted()
                .forEach(page::append);

        assertThat(codes).hasSameSizeAs(FindingCode.values());
        check("finding-codes.md", page.toString());
    }

    private static List<MatchResult> find(Pattern pattern, String source) throws IOException {
        return pattern.matcher(Files.readString(Repository.ROOT.resolve(source)))
                .results()
                .toList();
    }

    private static String row(String code, String detail, String comment) {
        return "| `" + code + "` | " + detail + " | "
                + comment.replaceAll("\\s+", " ").strip() + " |\n";
    }

    private static void check(String name, String expected) throws IOException {
        Path page = Repository.ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(page, expected);
        }
        assertThat(Files.readString(page))
                .as("rewrite with -Dgolden.rewrite=true")
                .isEqualTo(expected);
    }
}
