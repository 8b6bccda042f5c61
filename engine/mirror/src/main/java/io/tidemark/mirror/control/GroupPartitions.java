// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the partitions of an offsets topic that can have a group which a filter selects. */
final class GroupPartitions {
    private static final String OPERATORS = ".[]{}()*+?^$|";

    private GroupPartitions() {}

    /** All partitions, unless each expression is a plain name or a list of such alternatives. */
    static Set<Integer> of(List<String> expressions, int partitionCount) {
        List<Optional<String>> names = expressions.stream()
                .flatMap(expression -> List.of(expression.split("\\|", -1)).stream())
                .map(GroupPartitions::literal)
                .toList();
        IntStream numbers = names.isEmpty() || names.stream().anyMatch(Optional::isEmpty)
                ? IntStream.range(0, partitionCount)
                : names.stream().mapToInt(name -> OffsetsTopic.partitionOf(name.orElseThrow(), partitionCount));
        return numbers.boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** The only name that an expression matches; empty if there may be others. */
    private static Optional<String> literal(String expression) {
        if (expression.startsWith("\\Q")
                && expression.length() >= 4
                && expression.indexOf("\\E") == expression.length() - 2) {
            return Optional.of(expression.substring(2, expression.length() - 2));
        }
        StringBuilder name = new StringBuilder();
        boolean isEscaped = false;
        for (int i = 0; i < expression.length(); i++) {
            char next = expression.charAt(i);
            if (isEscaped ? Character.isLetterOrDigit(next) : OPERATORS.indexOf(next) >= 0) {
                return Optional.empty();
            }
            isEscaped = !isEscaped && next == '\\';
            if (!isEscaped) {
                name.append(next);
            }
        }
        return isEscaped ? Optional.empty() : Optional.of(name.toString());
    }
}
