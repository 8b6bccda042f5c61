// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Results set side by side: for each scenario and metric both medians and the ratio within pairs. */
public final class Comparison {
    /** The system whose numbers are compared with the others'. */
    public static final String OWN = "tidemark";

    /** Another distribution of Tidemark, usually the last release. */
    public static final String RELEASE = "tidemark-release";

    /** Tidemark under Kafka's clients. It takes the place of {@link #OWN} in results without that. */
    static final String OWN_KAFKA = "tidemark-kafka";

    static final String RELEASE_KAFKA = "tidemark-kafka-release";

    private final List<RunResult> results;
    private final String subject;

    /** Compares these results. */
    public Comparison(List<RunResult> results) {
        this.results = List.copyOf(results);
        subject = ran(results, OWN) && ran(results, "kafka")
                ? OWN
                : Stream.of(OWN + "-tls", OWN, OWN_KAFKA + "-tls")
                        .filter(name -> ran(results, name))
                        .findFirst()
                        .orElse(OWN_KAFKA);
    }

    private static boolean ran(List<RunResult> results, String system) {
        return results.stream().anyMatch(result -> result.system().equals(system));
    }

    /**
     * A metric of both systems.
     *
     * @param scenario scenario name
     * @param metric metric name
     * @param peer the other system
     * @param own own median and its interval
     * @param other the peer's
     * @param ratio own to the peer's, within pairs
     */
    public record Row(
            String scenario,
            String metric,
            String peer,
            MedianInterval own,
            MedianInterval other,
            MedianInterval ratio) {}

    /** The comparison for the manual, which holds only current figures: without {@link #RELEASE}. */
    public Comparison forManual() {
        return new Comparison(results.stream()
                .filter(run -> !run.system().equals(RELEASE) && !run.system().equals(RELEASE_KAFKA))
                .map(Comparison::withoutReleaseNotes)
                .toList());
    }

    /** Takes the release out of lists of systems, and drops the facts and warnings that are about it alone. */
    private static RunResult withoutReleaseNotes(RunResult run) {
        SortedMap<String, String> notes = new TreeMap<>(run.settings());
        notes.replaceAll((name, text) -> text.replace(RELEASE + ", ", "").replace(", " + RELEASE, ""));
        notes.entrySet()
                .removeIf(note ->
                        note.getKey().contains(RELEASE) || note.getValue().contains(RELEASE));
        return new RunResult(run.system(), run.scenario(), run.pair(), run.metrics(), notes, run.curves());
    }

    /** Scenarios in the order in which they first ran. */
    public List<String> scenarios() {
        return results.stream()
                .map(RunResult::scenario)
                .filter(name -> !name.equals(RunResult.METHOD) && !name.equals(RunResult.WARNING))
                .distinct()
                .toList();
    }

    /** The recorded facts about the setup. Where appended runs differ, all values are listed. */
    public SortedMap<String, String> method() {
        SortedMap<String, String> facts = new TreeMap<>();
        of(RunResult.METHOD).stream()
                .flatMap(run -> run.settings().entrySet().stream())
                .distinct()
                .forEach(fact -> facts.merge(
                        fact.getKey(), fact.getValue(), (first, next) -> first + "; in another run " + next));
        return facts;
    }

    /** A scenario's settings: one line if all runs agree, otherwise a line for each system and choice. */
    List<String> settings(String scenario) {
        boolean isShared =
                of(scenario).stream().map(RunResult::settings).distinct().count() == 1;
        return of(scenario).stream()
                .filter(run -> !run.settings().isEmpty())
                .map(run -> run.settings().entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining("; ", isShared ? "" : run.system() + ": ", "")))
                .distinct()
                .toList();
    }

    /** Peers in order of name. */
    public SortedSet<String> peers() {
        SortedSet<String> peers = new TreeSet<>();
        results.forEach(result -> peers.add(result.system()));
        peers.remove(subject);
        if (subject.equals(OWN)) {
            // These differ from the subject in two ways at once. The client tables compare them with their like.
            peers.removeIf(peer -> peer.equals(RELEASE_KAFKA) || (peer.endsWith("-tls") && ran(results, "kafka")));
        }
        return peers;
    }

    /** Every row that has at least one whole pair with usable values. */
    public List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String scenario : scenarios()) {
            for (String metric : metrics(scenario)) {
                for (String peer : peers()) {
                    row(scenario, metric, subject, peer).ifPresent(rows::add);
                }
            }
        }
        return rows;
    }

    /** Values of one system's metric by pair; the last run of a pair counts. */
    SortedMap<Integer, Double> values(String system, String scenario, String metric) {
        SortedMap<Integer, Double> values = new TreeMap<>();
        for (RunResult result : results) {
            Double value = result.metrics().get(metric);
            if (value != null
                    && result.system().equals(system)
                    && result.scenario().equals(scenario)) {
                values.put(result.pair(), value);
            }
        }
        return values;
    }

    /** Results of one scenario. */
    public List<RunResult> of(String scenario) {
        return results.stream()
                .filter(result -> result.scenario().equals(scenario))
                .toList();
    }

    SortedSet<String> metrics(String scenario) {
        SortedSet<String> metrics = new TreeSet<>();
        of(scenario).forEach(result -> metrics.addAll(result.metrics().keySet()));
        return metrics;
    }

    Optional<Row> row(String scenario, String metric, String system, String peer) {
        SortedMap<Integer, Double> own = values(system, scenario, metric);
        SortedMap<Integer, Double> other = values(peer, scenario, metric);
        List<Double> numerators = new ArrayList<>();
        List<Double> denominators = new ArrayList<>();
        own.forEach((pair, value) -> {
            Double partner = other.get(pair);
            if (partner != null && partner > 0) {
                numerators.add(value);
                denominators.add(partner);
            }
        });
        if (numerators.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Row(
                scenario,
                metric,
                peer,
                MedianInterval.of(List.copyOf(own.values())),
                MedianInterval.of(List.copyOf(other.values())),
                MedianInterval.ofRatios(numerators, denominators)));
    }
}
