// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares full groups and regex subscriptions. It has brokers of its own, on which a group has room for two members. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FullGroupDifferentialTest {
    private static final int SEQUENCES = 16;

    /** Both refuse an invalid regex in a full group, but Tidemark checks the request first. The gate's sample cannot provoke that. */
    private static final String BOTH_APPLY = "errorCode: GROUP_MAX_SIZE_REACHED -> INVALID_REGULAR_EXPRESSION";

    @Test
    void membersAreAdmittedAndAssignedAsInKafka(@TempDir Path directory) throws Exception {
        int firstSeed = Integer.getInteger("differential.seed", 0);
        try (Pair pair = new Pair(directory, Map.of("group.consumer.max.size", "2"), List.of("group.max.size=2"))) {
            List<Difference.Result> results = pair.compareAll(IntStream.range(firstSeed, firstSeed + SEQUENCES)
                    .mapToObj(seed -> List.of(new Step(Step.Kind.SUBSCRIPTIONS, seed)))
                    .toList());

            assertThat(results.stream().flatMap(result -> result.unlisted().stream()))
                    .allMatch(difference -> difference.unlistedLines().size() == 1
                            && difference
                                    .toString()
                                    .lines()
                                    .findFirst()
                                    .orElseThrow()
                                    .endsWith(BOTH_APPLY));
            assertThat(results.stream()
                            .flatMap(result -> result.compared().stream())
                            .map(exchange -> exchange.fields().toString()))
                    .noneMatch(fields -> fields.contains("timed out"))
                    .anyMatch(fields -> fields.contains("GROUP_MAX_SIZE_REACHED"))
                    .anyMatch(fields -> fields.contains("INVALID_REGULAR_EXPRESSION"));
        }
    }
}
