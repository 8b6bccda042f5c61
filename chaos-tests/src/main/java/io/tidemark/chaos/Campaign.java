// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.NamespaceNetwork;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.queue.QueueWorkload;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the rows of the fault matrix in turn, one {@link ChaosRun} per seed. */
@Command(name = "campaign", description = "Inject faults into a cluster under load, and check the clients' history.")
final class Campaign implements Workload {
    @Option(
            names = "--turn",
            description =
                    "where in its row's list of faults the first run begins, as run.json tells (default: such that"
                            + " runs of a row go on one after the other)")
    private @Nullable Long turn;

    @Option(names = "--minutes", description = "length of each run's load in minutes (${DEFAULT-VALUE})")
    private double minutes = 1;

    @Option(
            names = "--mix",
            split = ",",
            description = "rows of the matrix: kill, freeze, partition, overlap, restart, damage, clock, slow-disk,"
                    + " disk-error, gray, moves, voters, rollback; as root also namespaces, disk-full, power, outage (default: all that"
                    + " this machine allows)")
    private List<String> mixes = new ArrayList<>();

    @Option(
            names = "--nemesis",
            split = ",",
            description = "instead of a row: beginnings of names of faults, such as kill,partition-isolated")
    private List<String> nemeses = new ArrayList<>();

    @Option(names = "--network", description = "with --nemesis: proxy or namespaces (${DEFAULT-VALUE})")
    private String network = "proxy";

    @Option(names = "--storage", description = "with --nemesis: ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    private Storage storage = Storage.PLAIN;

    @Option(names = "--topic-config", description = "a config of the topic, such as durability=replicated")
    private Map<String, String> topicConfig = new TreeMap<>();

    @Option(names = "--jvm-option", description = "one more option for every node's JVM, such as -javaagent:...")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--kafka-clients", description = "writers and readers use kafka-clients and the Kafka listener")
    private boolean usesKafkaClients;

    @Option(names = "--backup", description = "back up continuously, then restore and compare with the history")
    private boolean hasBackup;

    @Option(names = "--transactions", description = "also run transactions with the Java client and kafka-clients")
    private boolean hasTransactions;

    @Option(names = "--queue", description = "also work off a queue with a share group, and check its history")
    private boolean hasQueue;

    @Option(names = "--secure", description = "use TLS, logins and ACLs, and rotate node certificates under load")
    private boolean isSecure;

    private final ChaosRun.Performer performer;

    Campaign(ChaosRun.Performer performer) {
        this.performer = performer;
    }

    @Override
    public int defaultRuns() {
        return 15;
    }

    @Override
    public boolean resumes() {
        return true;
    }

    @Override
    public void validate() {
        List<String> possible = possibleRows().stream().map(Mix::name).toList();
        if (nemeses.isEmpty() && !possible.containsAll(mixes)) {
            throw new IllegalArgumentException(
                    "--mix must be among " + possible + "; the other rows need root and iproute2");
        }
        // Refuses unknown faults.
        rows().forEach(Mix::faults);
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        List<Mix> rows = rows();
        Mix row = rows.get(runner.index() % rows.size());
        // Rows take turns, so the seed divided by the number of rows numbers one row's runs consecutively.
        long rowTurn =
                turn == null ? Math.floorDiv(runner.seed(), (long) rows.size()) : turn + runner.index() / rows.size();
        String name = row.name()
                + (usesKafkaClients ? "-kafka" : "")
                + (hasBackup ? "-backup" : "")
                + (hasTransactions ? "-transactions" : "")
                + (hasQueue ? "-queue" : "")
                + (isSecure ? "-secure" : "");
        Map<String, String> selection = new TreeMap<>(Map.of("--turn", String.valueOf(rowTurn)));
        if (nemeses.isEmpty()) {
            selection.put("--mix", row.name());
        }
        runner.run(name, selection, run -> performer.perform(run, plan(run, row, rowTurn)));
    }

    private List<Mix> rows() {
        if (!nemeses.isEmpty()) {
            Mix chosen = Mix.of(String.join("+", nemeses), nemeses.toArray(String[]::new))
                    .on(storage);
            return List.of(network.equals("namespaces") ? chosen.inNamespaces() : chosen);
        }
        return possibleRows().stream()
                .filter(mix -> mixes.isEmpty() || mixes.contains(mix.name()))
                .toList();
    }

    private static List<Mix> possibleRows() {
        boolean isRoot = NamespaceNetwork.isPossible();
        return Mix.matrix().stream().filter(mix -> isRoot || !mix.needsRoot()).toList();
    }

    private RunPlan plan(Run run, Mix row, long rowTurn) {
        Map<String, String> configs = new TreeMap<>(row.topicConfig());
        configs.putAll(topicConfig);
        ClusterSetup setup = row.setup(run.home(), run.directory()).with(jvmOptions);
        if (isSecure) {
            setup = setup.secured();
        }
        if (hasQueue) {
            setup = setup.withDefault(QueueWorkload.LOCK_SETTING, String.valueOf(QueueWorkload.LOCK_MS));
        }
        return new RunPlan(
                run.seed(),
                usesKafkaClients ? setup.withKafka() : setup,
                row.isNamespaced(),
                row.faults(),
                Duration.ofMillis(Math.round(minutes * 60_000)),
                configs,
                rowTurn,
                hasBackup,
                hasTransactions,
                hasQueue);
    }
}
