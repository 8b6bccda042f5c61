// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs histories side by side on one pair of clusters, each with its own topics, links and repositories. They share the
 * crashes and rollbacks. Those follow from the seed too, so a history meets the same ones when it runs alone.
 */
final class Batch {
    /** Consecutive seeds that share their acts. Each link and backup lists all topics, so larger batches cost more per history. */
    static final int SIZE = 8;

    private final Map<Side, Site> sites;
    private final List<Cluster> clusters;
    private final List<History> histories;
    private final Tally tally;

    private Batch(Map<Side, Site> sites, List<Long> seeds, boolean racing, Tally tally) {
        this.sites = sites;
        this.tally = tally;
        this.clusters = sites.values().stream()
                .filter(Cluster.class::isInstance)
                .map(Cluster.class::cast)
                .toList();
        this.histories = seeds.stream()
                .map(seed -> new History(new World(seed, sites, tally), racing))
                .toList();
    }

    /**
     * Returns the reports of the histories that failed.
     *
     * @param seeds all of one batch
     * @param kafka replaces the east
     */
    static List<String> run(List<Long> seeds, @Nullable KafkaSite kafka, boolean racing, Path directory, Tally tally) {
        return withSites(kafka, directory, sites -> new Batch(sites, seeds, racing, tally)
                .run(batch -> batch.play(Act.schedule(seeds.get(0) / SIZE, kafka != null))));
    }

    /** Runs each script as the history of its seed, without races and without events of the clusters. */
    static List<String> run(Map<Long, List<Step>> scripts, @Nullable KafkaSite kafka, Path directory, Tally tally) {
        return withSites(kafka, directory, sites -> new Batch(sites, List.copyOf(scripts.keySet()), false, tally)
                .run(batch -> batch.inParallel(
                        history -> history.play(Objects.requireNonNull(scripts.get(history.seed()))))));
    }

    private static List<String> withSites(
            @Nullable KafkaSite kafka, Path directory, Function<Map<Side, Site>, List<String>> run) {
        try (Cluster west = new Cluster(directory);
                Cluster east = kafka == null ? new Cluster(directory) : null) {
            Map<Side, Site> sites =
                    Map.of(Side.WEST, west, Side.EAST, Objects.<Site>requireNonNullElseGet(kafka, () -> east));
            return run.apply(sites);
        }
    }

    private List<String> run(Consumer<Batch> middle) {
        try {
            for (Site site : sites.values()) {
                try (Wire wire = new Wire(site.kafkaAddress())) {
                    GroupMember.awaitCoordinator(wire);
                }
            }
            inParallel(History::begin);
            middle.accept(this);
            inParallel(History::end);
        } finally {
            histories.forEach(History::close);
        }
        return Stream.concat(
                        histories.stream().flatMap(history -> history.violation().stream()),
                        clusters.stream().flatMap(cluster -> cluster.faults().stream()))
                .toList();
    }

    private void play(List<Act> acts) {
        try {
            for (Act act : acts) {
                clusters.forEach(Cluster::start);
                if (act.event() != Act.Event.NONE) {
                    disturb(act);
                    tally.add("batch: " + act.event());
                }
                inParallel(history -> history.play(act));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void disturb(Act act) throws IOException {
        Cluster cluster = cluster(act.side());
        switch (act.event()) {
            case CRASH, OUTAGE -> {
                inParallel(History::beforeCrash);
                cluster.kill();
            }
            case SNAPSHOT -> {
                inParallel(History::beforeSnapshot);
                cluster.snapshot();
                histories.forEach(history -> history.attempt(each -> each.snapshotTaken(act.side())));
            }
            default -> {
                if (act.event() == Act.Event.UNSEEN_ROLLBACK) {
                    cluster(act.side().other()).kill();
                }
                cluster.rollBack();
                histories.forEach(history -> history.attempt(each -> each.rolledBack(act.side())));
            }
        }
        if (act.event() != Act.Event.OUTAGE) {
            cluster.start();
        }
    }

    private Cluster cluster(Side side) {
        return (Cluster) Objects.requireNonNull(sites.get(side));
    }

    private void inParallel(Consumer<History> part) {
        histories.stream()
                .map(history -> CompletableFuture.runAsync(
                        () -> history.attempt(part), task -> new Thread(task, "history").start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
