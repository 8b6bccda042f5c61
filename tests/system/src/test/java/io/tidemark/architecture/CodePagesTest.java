// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.FindingCode;
import io.tidemark.v1.ErrorCode;
import io.tidemark.warning.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the references of error, finding and warning codes from their comments. Rewrite them with {@code -Dgolden.rewrite=true}. */
class CodePagesTest {
    private static final Pattern ERROR = Pattern.compile("((?:  //.*\\n)++)  ERROR_CODE_(\\w+) = (\\d+)");
    private static final Pattern FINDING = Pattern.compile("(?s)    /\\*\\*(.*?)\\*/\\s+([A-Z_]+)\\(Severity");

    private static final Pattern WARNING =
            Pattern.compile("(?s)    // (## [^\\n]+)|    /\\*\\*(.*?)\\*/\\s+([A-Z_]+)\\(WARNING_SEVERITY_([A-Z]+)");
    private static final String WARNINGS_INTRODUCTION = """
            # Warning codes

            Generated from `WarningCode` by `CodePagesTest`. Switches, changes of a link, backups, restores and restore drills print their
            warnings as sentences. With `--output json`, the key `findings` has each one's `code`, `severity`, `subjects` and `message`.
            Codes are stable, and later releases add more. Subjects are topics, groups, or partitions such as `orders-0`; a switch's
            plan gives at most 20 for a warning. `mirror describe` gives the code of a stopped partition as `stopCode`.

            | Severity | Meaning | Exit code once the command has done its work |
            |---|---|---|
            | loss | What the operation gives up by its nature | 0 |
            | error | The result is incomplete or inexact | 3 |
            | warning | A risk, or a difference from the source, that may need action | 0 |
            | info | Advice, or a fact about the operation | 0 |

            A plan starts with its losses and errors, and exits with 0 if it could run. A restore or drill that is refused or fails exits with 1, and
            gives the reasons in the same form under `refusals`. These can also be `BACKUP_INCOMPLETE`, `OFFSETS_LOST`,
            `PATTERN_MATCHES_NOTHING` and `TOPIC_NOT_IN_BACKUP`. `backup run` lists the first 50 findings of each code and severity.
            """;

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
        List<MatchResult> codes =
                find(FINDING, "libraries/diagnostics/src/main/java/io/tidemark/diagnostics/FindingCode.java");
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
                        markdown(code.group(1))))
                .sorted()
                .forEach(page::append);

        assertThat(codes).hasSameSizeAs(FindingCode.values());
        check("finding-codes.md", page.toString());
    }

    @Test
    void everyWarningCodeIsExplained() throws IOException {
        List<MatchResult> parts = find(WARNING, "proto/src/main/java/io/tidemark/warning/WarningCode.java");
        StringBuilder page = new StringBuilder(WARNINGS_INTRODUCTION);
        for (MatchResult part : parts) {
            page.append(
                    part.group(1) != null
                            ? "\n" + part.group(1) + "\n| Code | Severity | Cause and remedy |\n|---|---|---|\n"
                            : row(part.group(3), part.group(4).toLowerCase(Locale.ROOT), markdown(part.group(2))));
        }

        assertThat(parts).filteredOn(part -> part.group(1) == null).hasSameSizeAs(WarningCode.values());
        check("warning-codes.md", page.toString());
    }

    private static String markdown(String javadoc) {
        return javadoc.replace(" * ", " ").replaceAll("\\{@\\w+ (.*?)}", "`$1`");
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
