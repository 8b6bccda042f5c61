// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.group.CostlyRegexException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicRegexTest {
    @Test
    void matchesWholeNames() {
        assertThat(TopicRegex.compile("logs-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                .accepts("logs-" + new UUID(1, 2))
                .rejects("logs-", "old-logs-" + new UUID(1, 2));
    }

    @Test
    void matchingGivesUpAfterOneSecondOfCpuTime() {
        AtomicLong cpuNanos = new AtomicLong(5_000_000_000L);
        var regex = TopicRegex.compile("a.*", cpuNanos::get);
        cpuNanos.addAndGet(1_000_000_000);
        assertThat(regex).accepts("ab");
        cpuNanos.incrementAndGet();
        assertThatThrownBy(() -> regex.test("ab")).isInstanceOf(CostlyRegexException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "a{0,999}",
                "(a)\\1",
                "((a{1000}){1000}){1000}",
                "((a{1,999}){999,}){0,999}",
                "a{999}\\Q\\E{999}",
                "(?i)\\x{1c80}"
            })
    void refusesInvalidAndCostlyExpressions(String regex) {
        assertThatThrownBy(() -> TopicRegex.compile(regex)).isInstanceOf(InvalidRegularExpression.class);
    }

    @Test
    void theLargestExpressionsFitTheStackOfABrokerThread() {
        Function<String, CompletableFuture<Boolean>> match = regex -> CompletableFuture.supplyAsync(
                () -> TopicRegex.compile(regex).test("a"), task -> new Thread(null, task, "regex", 512 << 10).start());
        assertThat(List.of(
                        "(".repeat(100) + "a{0,200}" + ")*".repeat(100),
                        "a{0,280}",
                        "a?".repeat(1_000),
                        "^".repeat(1_999) + "a"))
                .allMatch(regex -> match.apply(regex).join());
    }
}
