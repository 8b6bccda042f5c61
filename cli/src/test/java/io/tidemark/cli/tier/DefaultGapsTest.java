// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands after a failover of topics that have no config. Each test has a link, a topic and a group of one name. */
@Tag("ci")
@Timeout(120)
class DefaultGapsTest {
    private static Site east;
    private static Site west;

    @BeforeAll
    static void start() {
        east = new Site(null);
        west = new Site(null);
    }

    @AfterAll
    static void stop() {
        east.close();
        west.close();
    }

    @Test
    void aSourceThatRespondsAndHasLostNothingLeavesNoGap() {
        mirrorTen("whole");

        west.run(0, "mirror failover whole --yes");
        west.write("whole", "new", 1);

        assertThat(west.read("whole")).last().asString().startsWith("0@10 new");
    }

    @Test
    void aSourceThatRespondsLosesExactlyItsUnmirroredOffsets() {
        mirrorTen("exact");
        east.write("exact", "lost", 5);

        west.run(0, "mirror failover exact --yes");
        west.write("exact", "new", 1);

        assertThat(west.read("exact")).last().asString().startsWith("0@16 new");
    }

    @Test
    void aGroupCrossesTheSmallGapOfAQuietTopicAndIsResetByRecords() {
        mirrorTen("quiet");

        assertThat(west.run(0, "mirror failover quiet --yes --no-fence")).contains("Restart those that stop");
        west.write("quiet", "new", 10);

        long resume = Long.parseLong(west.read("quiet").get(10).split("[@ ]", -1)[1]);
        assertThat(resume).isBetween(10_010L, 99_999L);
        assertThat(west.run(0, "group describe quiet"))
                .containsPattern("quiet-0 +" + resume + " +" + (resume + 10) + " +10 ");
        west.run(0, "group reset quiet --topic quiet --to latest --yes");
        assertThat(west.run(0, "group reset quiet --topic quiet --to -15 --yes"))
                .containsPattern("quiet-0 +" + (resume + 10) + " +5\\n");
    }

    @Test
    void aFailbackNamesThePartitionsAndGroupsOfASourceThatOverranTheGap() {
        east.run(0, "topic create burst --partitions 1");
        east.run(0, "group reset burst --topic burst --to 0 --yes");
        mirror(east, "burst", 0);
        Site.eventually(() -> assertThat(west.run(0, "group describe burst")).containsPattern("burst-0 +0 "));
        west.run(0, "mirror failover burst --yes --no-fence");
        try (Producer producer = Producer.create(east.cluster.clientConfig())) {
            var empty =
                    new ProducerRecord("burst", OptionalInt.of(0), OptionalLong.empty(), null, new byte[0], List.of());
            IntStream.range(0, 10_001)
                    .mapToObj(number -> producer.send(empty))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(west.run(3, "mirror failback burst --yes --timeout 60s"))
                .contains("offset gap of burst-0,", "reset the groups burst ");
    }

    /** Has its own source: after one transaction, every new link of a source must store a consistency point before a failover. */
    @Test
    void aRevertTakesCopiedMarkersAndAGapForNoCompaction() {
        try (Site source = new Site(null)) {
            writeTransactions(source);
            source.write("prices", "last", 1);
            mirror(source, "prices", 3);
            west.run(0, "mirror failover prices --yes --no-fence");
        }
        west.write("prices", "good", 1);
        try (Producer bad = Producer.create(west.cluster.clientConfig().with("enable.idempotence", "false"))) {
            Stream.of("a0", "new")
                    .forEach(key -> bad.send(Site.record("prices", 0, key)).join());
        }

        assertThat(west.run(0, "topic revert prices --from -1h --to now --producer none --yes"))
                .contains("Reverted 2 keys.");
    }

    private static void writeTransactions(Site source) {
        source.run(0, "topic create prices --partitions 1 --config cleanup.policy=compact");
        try (TransactionalProducer producer =
                TransactionalProducer.create(source.cluster.clientConfig().with("transactional.id", "t"))) {
            for (String key : List.of("a", "b", "aborted")) {
                producer.begin();
                producer.send(Site.record("prices", 0, key + "0")).join();
                if (key.equals("aborted")) {
                    producer.abort();
                } else {
                    producer.commit();
                }
            }
        }
    }

    private static void mirrorTen(String name) {
        east.run(0, "topic create " + name + " --partitions 1");
        east.write(name, "old", 10);
        east.run(0, "group reset " + name + " --topic " + name + " --to latest --yes");
        mirror(east, name, 10);
        Site.eventually(() -> assertThat(west.run(0, "group describe " + name)).containsPattern(name + "-0 +10 "));
        west.run(0, "mirror pause " + name);
        Site.eventually(
                () -> assertThat(west.run("mirror describe -o json " + name).out())
                        .contains("\"state\": \"paused\"")
                        .doesNotContain("copying"));
    }

    private static void mirror(Site source, String name, int records) {
        west.run(
                0,
                "mirror create " + name + " --topic " + name + " --group " + name + " --sync-interval 50ms --source "
                        + source.cluster.bootstrapServers());
        Site.eventually(() -> assertThat(west.read(name)).hasSize(records));
    }
}
