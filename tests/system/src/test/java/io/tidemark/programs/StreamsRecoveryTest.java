// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import io.tidemark.command.Polling;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kafka Streams application with {@code exactly_once_v2}, a repartition topic and a state store sums payments while an operator
 * follows a runbook. Afterwards, each payment that the cluster has must be booked exactly once.
 */
@Tag("full")
@Timeout(600)
class StreamsRecoveryTest {
    /** Between a restorable point and its restore. */
    private static final int PURGES = 50;

    /** The payments that the mirror lacks when its source is lost: at least several purge intervals. */
    private static final int LAG = 100;

    private static final String STATE = "state";

    @TempDir
    Path directory = Path.of("");

    private Operator operator;

    @BeforeEach
    void compile() throws Exception {
        operator = new Operator(directory);
        Installation.kafka().compile(directory, "streams/Ledger.java");
    }

    @Test
    void totalsAreExactAfterARollingRestart() throws Exception {
        try (NewCluster cluster = operator.cluster("east", 3);
                Bank bank = openBank(cluster)) {
            bank.awaitPurges(1);
            for (int node = 1; node <= 3; node++) {
                String canStop = "broker can-stop " + node;
                bank.application.await(() -> operator.run(canStop, cluster));
                cluster.restart(node);
                bank.awaitProgress();
            }
            bank.awaitPurges(1);
            assertThat(bank.audit()).isEmpty();
        }
    }

    @Test
    void totalsAreExactAfterARestoreToATimeLongPast() throws Exception {
        try (NewCluster east = operator.cluster("east", 1);
                NewCluster west = operator.cluster("west", 1);
                Bank original = openBank(east);
                Program backup = operator.start("backup run --repo repository --follow --interval 1s", east)) {
            original.awaitPurges(3);
            long pointMs = awaitRestorablePoint(backup);
            original.awaitPurges(PURGES);
            awaitRestorablePoint(backup);

            String restore = "backup restore --repo repository --to-time " + pointMs + " --yes";
            operator.run(restore, west);
            original.stop();
            // Each of the two restores meets the state that the original run left.
            new Program(directory, List.of("cp", "-R", STATE, "copied-state")).finish();
            Set<Integer> restored = resume(west, "copied-state");
            assertThat(restored).containsAll(original.payments.acknowledgedBy(pointMs));
            assertThat(original.payments.sentBy(pointMs)).containsAll(restored);

            Polling.await().pollInterval(Duration.ofMillis(250)).until(() -> !original.hasMembers());
            operator.run(restore + " --replace", east);
            assertThat(resume(east, STATE)).isEqualTo(restored);
        }
    }

    @Test
    void totalsAreExactAfterAFailover() throws Exception {
        try (NewCluster east = operator.cluster("east", 1);
                NewCluster west = operator.cluster("west", 1);
                Bank original = openBank(east);
                Clients mirror = new Clients(west.bootstrap(), "read_committed")) {
            original.awaitPurges(1);
            operator.run("mirror create dr --source " + east.bootstrap(), west);
            Set<Integer> early = original.payments.acknowledged();
            original.application.await(() ->
                    assertThat(mirror.committed(Bank.GROUP, PaymentFlow.TOPIC)).isGreaterThan(early.size()));
            Set<Integer> copied = Bank.ids(Bank.input(mirror));

            operator.run("mirror alter dr --throttle 2kB/s", west);
            original.application.await(() -> {
                int acknowledged = original.payments.acknowledged().size();
                assertThat(acknowledged - Bank.input(mirror).size()).isGreaterThan(LAG);
            });
            original.awaitPurges(1);
            original.stop();
            east.kill(1);
            operator.run("mirror failover dr --yes", west);

            Set<Integer> survived = resume(west, STATE);
            assertThat(survived)
                    .containsAll(copied)
                    .hasSizeLessThan(original.payments.acknowledged().size());
            assertThat(original.payments.sent()).containsAll(survived);
        }
    }

    private Bank openBank(NewCluster cluster) throws Exception {
        try (Clients clients = new Clients(cluster.bootstrap())) {
            List<NewTopic> topics = Stream.of(PaymentFlow.TOPIC, Bank.LEDGER)
                    .map(name -> new NewTopic(name, Optional.of(PaymentFlow.PARTITIONS), Optional.empty()))
                    .toList();
            clients.admin.createTopics(topics).all().get();
        }
        return new Bank(directory, cluster.bootstrap(), STATE);
    }

    /** Runs and audits the application on recovered topics, with its old state. Returns the ids of the payments that were recovered. */
    private Set<Integer> resume(NewCluster cluster, String state) throws Exception {
        try (Bank bank = new Bank(directory, cluster.bootstrap(), state)) {
            bank.awaitProgress();
            bank.awaitPurges(1);
            return bank.audit();
        }
    }

    /** Waits until {@code backup list} reports a point after this call as restorable for all topics. */
    private long awaitRestorablePoint(Program backup) throws IOException {
        long nowMs = System.currentTimeMillis();
        AtomicLong pointMs = new AtomicLong();
        backup.await(() -> {
            String output = operator.run("backup list --repo repository -o json");
            JsonObject listing = JsonParser.parseReader(new JsonReader(new StringReader(output)))
                    .getAsJsonObject();
            JsonArray windows = listing.getAsJsonArray("windows");
            assertThat(windows).as(output).isNotEmpty();
            pointMs.set(windows.get(windows.size() - 1)
                    .getAsJsonObject()
                    .get("lastMs")
                    .getAsLong());
            assertThat(pointMs.get()).as(output).isGreaterThan(nowMs);
        });
        return pointMs.get();
    }
}
