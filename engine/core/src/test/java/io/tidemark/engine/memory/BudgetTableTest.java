// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds up the table of sizes, and keeps the manual's figures true. Rewrite those with {@code -Dgolden.rewrite=true}. */
class BudgetTableTest {
    private static final Path PAGE = Path.of("../../docs/reference/memory-budgets.md");
    private static final List<Profile> SHOWN =
            List.of(new Profile(96 << 20, 64 << 20), new Profile(1 << 30, 512 << 20));

    private record Profile(long heap, long direct) {
        long ceiling(Budget budget) {
            return budget.ceiling(heap, direct) * budget.unitBytes();
        }

        long guarantee(Budget budget) {
            return budget.source == Budget.Source.RESERVED
                    ? ceiling(budget)
                    : Ledger.guarantee(budget.ceiling(heap, direct)) * budget.unitBytes();
        }

        /** The most that all budgets can hold at once in one place. */
        long total(Budget.Place place) {
            long guaranteed = sum(place, this::guarantee);
            return guaranteed + Math.min(Ledger.of(heap).capacityBytes(), sum(place, this::ceiling) - guaranteed);
        }

        long sum(Budget.Place place, ToLongFunction<Budget> size) {
            return Stream.of(Budget.values())
                    .filter(budget -> budget.place == place || budget.place == Budget.Place.BOTH)
                    .mapToLong(size)
                    .sum();
        }
    }

    /** The small profile, with the size that its collector reports too, and sizes that the launcher chooses. */
    @ParameterizedTest
    @CsvSource({
        "92, 64, 97",
        "96, 64, 96",
        "128, 64, 92",
        "256, 128, 85",
        "512, 256, 82",
        "1024, 512, 77",
        "2048, 1024, 75",
        "4096, 2048, 75",
        "8192, 4096, 75"
    })
    void allBudgetsFitTogether(long heapMiB, long directMiB, int heapPercent) {
        Profile profile = new Profile(heapMiB << 20, directMiB << 20);

        assertThat(profile.total(Budget.Place.HEAP)).isLessThanOrEqualTo(profile.heap() * heapPercent / 100);
        assertThat(profile.total(Budget.Place.DIRECT)).isLessThanOrEqualTo(profile.direct());
    }

    @Test
    void theManualShowsEveryBudgetAndTheTotals() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page;
        for (Budget budget : Budget.values()) {
            List<String> cells = new ArrayList<>(List.of(lower(budget.source), lower(budget.place), rule(budget)));
            cells.addAll(figures(profile -> mib(profile.ceiling(budget)) + count(profile, budget)));
            expected = withCells(expected, "`" + budget.label() + "`", cells);
        }
        expected = withSizes(expected, "The pool `common`", profile -> Ledger.of(profile.heap())
                .capacityBytes());
        expected = withSizes(expected, "Its part for state", profile -> Ledger.of(profile.heap())
                .stateCapacityBytes());
        expected =
                withSizes(expected, "Heap: all ceilings", profile -> profile.sum(Budget.Place.HEAP, profile::ceiling));
        expected = withSizes(expected, "Heap: the most at once", profile -> profile.total(Budget.Place.HEAP));
        expected =
                withSizes(expected, "Direct memory: the most at once", profile -> profile.total(Budget.Place.DIRECT));
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE))
                .as("rewrite with -Dgolden.rewrite=true")
                .isEqualTo(expected);
        assertThat(page.lines().filter(line -> line.startsWith("| `"))).hasSize(Budget.values().length);
    }

    private static String withSizes(String page, String name, ToLongFunction<Profile> size) {
        return withCells(page, name, figures(profile -> mib(size.applyAsLong(profile))));
    }

    /** Replaces the cells that follow the first in the row of this name. */
    private static String withCells(String page, String name, List<String> cells) {
        Matcher row = Pattern.compile("(?m)^\\| " + Pattern.quote(name) + " \\|([^|\n]*\\|){" + cells.size() + "}")
                .matcher(page);
        assertThat(row.find()).as("a row for " + name).isTrue();
        return row.replaceFirst(Matcher.quoteReplacement("| " + name + " | " + String.join(" | ", cells) + " |"));
    }

    private static List<String> figures(Function<Profile, String> figure) {
        return SHOWN.stream().map(figure).toList();
    }

    private static String rule(Budget budget) {
        List<String> limits = new ArrayList<>();
        if (budget.heapDivisor > 0) {
            limits.add("heap / " + number(budget.heapDivisor));
        }
        if (budget.directDivisor > 0) {
            limits.add("direct / " + number(budget.directDivisor));
        }
        if (budget.maxMiB > 0) {
            limits.add(budget.maxMiB + " MiB");
        }
        return String.join(", ", limits);
    }

    private static String count(Profile profile, Budget budget) {
        return budget.unitBytes() == 1
                ? ""
                : String.format(Locale.ROOT, " (%,d)", profile.ceiling(budget) / budget.unitBytes());
    }

    private static String mib(long bytes) {
        return number(bytes / (double) (1 << 20));
    }

    private static String number(double value) {
        return BigDecimal.valueOf(value)
                .setScale(1, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
