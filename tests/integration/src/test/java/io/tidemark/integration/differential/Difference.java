// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Two responses to the same request that differ. */
record Difference(Exchange kafka, Exchange tidemark) {
    private static final Pattern READ_ONLY = Pattern.compile(
            "Fetch|OffsetFetch|OffsetForLeaderEpoch|Metadata|FindCoordinator|ApiVersions|Heartbeat|ElectLeaders|List(?!PartitionReassignments).*|.*Describe.*");

    /**
     * The outcome of a sequence.
     *
     * @param compared Kafka's side of the exchanges that were compared
     * @param differences the responses that differ, allowed or not
     * @param divergedAt the step after which the brokers may be in different states, which ends the sequence; null if none
     * @param lateSteps the steps that were compared only in part, because the machine could not keep their schedule
     */
    record Result(
            List<Exchange> compared,
            List<Difference> differences,
            @Nullable Step divergedAt,
            int lateSteps) {
        List<Difference> unlisted() {
            return differences.stream()
                    .filter(each -> !each.unlistedLines().isEmpty())
                    .toList();
        }

        /** In a step with a state of its own, what led to the difference is all in that step. */
        String report(Difference difference) {
            if (!difference.kafka.step().kind().isIsolated()) {
                return difference.toString();
            }
            return compared.stream()
                    .filter(exchange -> exchange.step().equals(difference.kafka.step()))
                    .map(exchange ->
                            "\n    %s %.60s %.200s".formatted(exchange.label(), exchange.request(), exchange.fields()))
                    .collect(Collectors.joining("", difference + "\n  in Kafka:", ""));
        }

        Set<Rule> usedRules() {
            return differences.stream().flatMap(Difference::usedRules).collect(Collectors.toSet());
        }

        Set<String> labels() {
            return compared.stream().map(Exchange::label).collect(Collectors.toSet());
        }

        long requests() {
            return compared.stream()
                    .filter(exchange -> !exchange.api().equals(Exchange.OBSERVED))
                    .count();
        }
    }

    /** Tidemark's run of a step is given Kafka's, so that it knows what to wait for. */
    static Result compare(
            Stream<Step> steps,
            Function<Step, List<Exchange>> kafka,
            BiFunction<Step, List<Exchange>, List<Exchange>> tidemark) {
        List<Exchange> compared = new ArrayList<>();
        List<Difference> differences = new ArrayList<>();
        int lateSteps = 0;
        for (Iterator<Step> next = steps.iterator(); next.hasNext(); ) {
            Step step = next.next();
            List<Exchange> expected = kafka.apply(step);
            List<Exchange> actual = tidemark.apply(step, expected);
            Exchange none = new Exchange(step, "Nothing", new TreeMap<>());
            for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
                Difference difference = new Difference(
                        i < expected.size() ? expected.get(i) : none, i < actual.size() ? actual.get(i) : none);
                if (difference.kafka.fields().containsKey(Client.LATE)
                        || difference.tidemark.fields().containsKey(Client.LATE)) {
                    lateSteps++;
                    break;
                }
                compared.add(difference.kafka);
                if (!difference.lines().isEmpty()) {
                    differences.add(difference);
                    if (step.kind().isIsolated() && !difference.unlistedLines().isEmpty()) {
                        break;
                    } else if (difference.diverges()) {
                        return new Result(compared, differences, step, lateSteps);
                    }
                }
            }
        }
        return new Result(compared, differences, null, lateSteps);
    }

    private boolean diverges() {
        if (!kafka.label().equals(tidemark.label())) {
            return true;
        } else if (tidemark.tags().contains(Client.UNDONE)) {
            return false;
        }
        boolean bothFailed = paths().stream()
                .filter(path -> !path.endsWith("logAppendTimeMs"))
                .allMatch(path -> path.endsWith("errorCode") && isRefused(kafka, path) && isRefused(tidemark, path));
        return !bothFailed && !READ_ONLY.matcher(kafka.api()).matches();
    }

    /** {@code MEMBER_ID_REQUIRED} is no refusal: the group now has a pending member, and the join continues. */
    private static boolean isRefused(Exchange exchange, String errorPath) {
        String error = exchange.fields().get(errorPath);
        return error != null && !error.equals("MEMBER_ID_REQUIRED");
    }

    /** The paths whose values differ. Those at and below the place of a different error are part of that difference. */
    private List<String> paths() {
        List<String> paths = Stream.concat(kafka.fields().keySet().stream(), tidemark.fields().keySet().stream())
                .distinct()
                .filter(path -> !path.endsWith("/")
                        || (kafka.fields().containsKey(path)
                                && tidemark.fields().containsKey(path))
                        || !(has(kafka, path) && has(tidemark, path)))
                .filter(path -> !Objects.equals(
                        kafka.fields().get(path), tidemark.fields().get(path)))
                .toList();
        List<String> failed = paths.stream()
                .filter(path -> path.endsWith("errorCode"))
                .map(Difference::place)
                .toList();
        return paths.stream()
                .filter(path ->
                        failed.stream().noneMatch(place -> path.startsWith(place) && !path.equals(place + "errorCode")))
                .toList();
    }

    private static String place(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    private static boolean has(Exchange exchange, String element) {
        return exchange.fields().keySet().stream().anyMatch(path -> path.startsWith(element));
    }

    /** Lines such as {@code a/0/errorCode: CORRUPT_MESSAGE -> INVALID_RECORD}, with Kafka's value first. */
    private List<String> lines() {
        if (!kafka.label().equals(tidemark.label())) {
            return List.of(kafka.fields() + " -> " + tidemark.label() + " " + tidemark.fields());
        } else if (kafka.fields().equals(tidemark.fields())) {
            return List.of();
        }
        return paths().stream()
                .map(path -> path + ": "
                        + (path.endsWith("errorCode")
                                ? kafka.fields().getOrDefault(path, "success") + " -> "
                                        + outcome(tidemark.fields(), place(path))
                                : kafka.fields().getOrDefault(path, "none") + " -> "
                                        + tidemark.fields().getOrDefault(path, "none")))
                .toList();
    }

    /** An error code with all values at and below its place, such as {@code success(baseOffset=3,logStartOffset=0)}. */
    static String outcome(SortedMap<String, String> fields, String place) {
        String values = fields.entrySet().stream()
                .filter(field ->
                        field.getKey().startsWith(place) && !field.getKey().equals(place + "errorCode"))
                .map(field -> field.getKey().substring(place.length()) + "=" + field.getValue())
                .collect(Collectors.joining(","));
        return fields.getOrDefault(place + "errorCode", "success") + (values.isEmpty() ? "" : "(" + values + ")");
    }

    private Stream<Rule> usedRules() {
        return lines().stream().flatMap(this::rulesFor);
    }

    private Stream<Rule> rulesFor(String line) {
        return Allowed.RULES.stream().filter(rule -> rule.allows(tidemark, line));
    }

    List<String> unlistedLines() {
        return lines().stream()
                .filter(line -> rulesFor(line).findAny().isEmpty())
                .map(line -> kafka.label() + " " + tidemark.tags() + " " + line)
                .toList();
    }

    /** Equal for differences that probably have the same cause. */
    String signature() {
        return unlistedLines()
                        .get(0)
                        .replaceFirst("( v\\d+)? \\[.*?] (\\S*/)?", " ")
                        .replaceAll("#\\p{XDigit}+|\\d+", "")
                + (tidemark.tags().contains(Client.AS_USER) ? " as user" : "");
    }

    @Override
    public String toString() {
        return String.join("\n", unlistedLines()) + "\n  in " + tidemark.step() + ": "
                + "%.1200s".formatted(tidemark.request())
                + (tidemark.cases().isEmpty() ? "" : "\n  with " + tidemark.cases());
    }
}
