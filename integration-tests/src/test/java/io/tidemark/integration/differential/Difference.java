// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Two responses to the same request that differ. */
record Difference(Exchange kafka, Exchange tidemark) {
    private static final Pattern READ_ONLY = Pattern.compile(
            "Fetch|OffsetFetch|OffsetForLeaderEpoch|Metadata|FindCoordinator|ApiVersions|InitProducerId|Heartbeat|ElectLeaders|List(?!PartitionReassignments).*|.*Describe.*");

    /**
     * The outcome of a sequence.
     *
     * @param compared Kafka's side of the exchanges that were compared
     * @param unlisted the differences that are not allowed
     * @param divergedAt the step after which the brokers may be in different states, which ends the sequence; null if none
     */
    record Result(
            List<Exchange> compared,
            List<Difference> unlisted,
            @Nullable Step divergedAt) {
        Set<String> labels() {
            return compared.stream().map(Exchange::label).collect(Collectors.toSet());
        }

        long requests() {
            return compared.stream()
                    .filter(exchange -> !exchange.api().equals("Observed"))
                    .count();
        }
    }

    static Result compare(
            List<Step> steps, Function<Step, List<Exchange>> kafka, Function<Step, List<Exchange>> tidemark) {
        List<Exchange> compared = new ArrayList<>();
        List<Difference> unlisted = new ArrayList<>();
        for (Step step : steps) {
            List<Exchange> expected = kafka.apply(step);
            List<Exchange> actual = tidemark.apply(step);
            Exchange none = new Exchange(step, "Nothing", List.of(), "", new TreeMap<>());
            for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
                Difference difference = new Difference(
                        i < expected.size() ? expected.get(i) : none, i < actual.size() ? actual.get(i) : none);
                compared.add(difference.kafka);
                if (!difference.unlistedLines().isEmpty()) {
                    unlisted.add(difference);
                }
                if (difference.diverges()) {
                    return new Result(compared, unlisted, step);
                }
            }
        }
        return new Result(compared, unlisted, null);
    }

    private boolean diverges() {
        if (!kafka.label().equals(tidemark.label())) {
            return true;
        } else if (kafka.fields().equals(tidemark.fields()) || tidemark.tags().contains(Client.UNDONE)) {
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

    /** The paths whose values differ. A different error explains all other differences at and below its place. */
    private List<String> paths() {
        List<String> paths = Stream.concat(kafka.fields().keySet().stream(), tidemark.fields().keySet().stream())
                .distinct()
                .filter(path -> !path.endsWith("/") || !(has(kafka, path) && has(tidemark, path)))
                .filter(path -> !Objects.equals(
                        kafka.fields().get(path), tidemark.fields().get(path)))
                .toList();
        List<String> failed = paths.stream()
                .filter(path -> path.endsWith("errorCode"))
                .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
                .toList();
        return paths.stream()
                .filter(path ->
                        failed.stream().noneMatch(place -> path.startsWith(place) && !path.equals(place + "errorCode")))
                .toList();
    }

    private static boolean has(Exchange exchange, String element) {
        return exchange.fields().keySet().stream().anyMatch(path -> path.startsWith(element));
    }

    /** Lines such as {@code Produce v9 [checksum] a/0/errorCode: CORRUPT_MESSAGE -> INVALID_RECORD}, with Kafka's value first. */
    List<String> unlistedLines() {
        if (!kafka.label().equals(tidemark.label())) {
            return List.of(kafka.label() + " " + kafka.fields() + " -> " + tidemark.label() + " " + tidemark.fields());
        }
        if (kafka.fields().equals(tidemark.fields())) {
            return List.of();
        }
        return paths().stream()
                .map(path -> kafka.label() + " " + tidemark.tags() + " " + path + ": "
                        + kafka.fields().getOrDefault(path, "none") + " -> "
                        + tidemark.fields().getOrDefault(path, "none"))
                .filter(line -> !Allowed.covers(line))
                .toList();
    }

    /** Equal for differences that probably have the same cause. */
    String signature() {
        return unlistedLines()
                        .get(0)
                        .replaceFirst(" v\\d+ \\[.*?] (\\S*/)?", " ")
                        .replaceAll("#\\p{XDigit}+|\\d+", "")
                + (tidemark.tags().contains(Client.AS_USER) ? " as user" : "");
    }

    @Override
    public String toString() {
        return String.join("\n", unlistedLines()) + "\n  in " + tidemark.step() + ": "
                + "%.1200s".formatted(tidemark.request());
    }
}
