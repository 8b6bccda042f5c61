// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.MetadataStreams;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.chaos.workload.EvenLoad;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Writes steadily with acks=all to three nodes while other threads keep every processor busy. No fault is injected, so no
 * broker may be fenced or demoted. Prints the counts, and exits with 1 if a bound is exceeded. With {@code --churn}, see
 * {@link ChurnRun}.
 */
@Command(
        name = "soak",
        description = "Check that CPU saturation fences or demotes no broker, or that churn leaks nothing.")
public final class Soak implements Workload {
    private static final String TOPIC = "soak";
    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1_000;
    private static final Duration WHOLE = Duration.ofSeconds(90);

    @Option(names = "--minutes", description = "length of the load in minutes (${DEFAULT-VALUE})")
    private double minutes = 30;

    @Option(
            names = "--churn",
            arity = "0..1",
            description = "churn clients and restart nodes instead, and check that resources level off")
    private boolean churns;

    @Option(names = "--rate", description = "records of 1000 bytes a second (${DEFAULT-VALUE})")
    private int recordsPerS = 500;

    @Option(names = "--burners", description = "threads that use up processors; by default one for each processor")
    private int burners = Runtime.getRuntime().availableProcessors();

    @Option(names = "--elections", description = "elections of the quorum's leader that may be (${DEFAULT-VALUE})")
    private int electionsMax = 2;

    private final PrintStream out = System.out;

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        if (churns) {
            runner.run("churn", Map.of(), run -> ChurnRun.perform(run, length()));
        } else {
            runner.run("soak", Map.of(), this::perform);
        }
    }

    private Duration length() {
        return Duration.ofMillis((long) (minutes * 60_000));
    }

    private void perform(Run run) throws IOException {
        ProcessCluster cluster = run.start(run.setup(3), new LoopbackNetwork());
        cluster.createTopic(TOPIC, PARTITIONS, Map.of());
        cluster.awaitWhole(TOPIC, WHOLE);
        SoakFigures figures = watch(cluster);
        figures.lines().forEach(out::println);
        if (!figures.hold()) {
            run.violation("SaturationIsHarmless", String.join("; ", figures.lines()));
        }
    }

    private SoakFigures watch(ProcessCluster cluster) {
        FencingCount fencings = new FencingCount();
        DemotionCount demotions = new DemotionCount();
        try (Admin admin = Admin.create(cluster.config());
                RemoteMetadataClient metadata = MetadataStreams.follow(cluster);
                Producer producer = Producer.create(cluster.config())) {
            metadata.addListener(fencings);
            metadata.addListener(demotions);
            long firstTerm = admin.describeQuorum().getTerm();
            EvenLoad records = new EvenLoad(TOPIC, PARTITIONS, RECORD_BYTES);
            PacedWriter writer = new PacedWriter(producer, recordsPerS, records);
            try (Burners load = new Burners(burners)) {
                out.println("load: " + load.count() + " busy threads, " + recordsPerS + " records/s, " + minutes
                        + " minutes");
                writer.sendFor(length());
                writer.flush();
            }
            PacedWriter.Totals written = writer.totals();
            if (written.firstFailure() != null) {
                out.println("the first failed write: " + written.firstFailure());
            }
            long elections = admin.describeQuorum().getTerm() - firstTerm;
            return new SoakFigures(
                    written.acknowledged(),
                    written.failed(),
                    IntStream.range(0, PARTITIONS)
                            .mapToLong(records::longestPauseMs)
                            .max()
                            .orElseThrow(),
                    fencings.count(),
                    demotions.count(),
                    elections,
                    electionsMax);
        }
    }
}
