// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A link between clusters with different CAs, as a user with the ACLs that the manual lists. */
@Tag("full")
@Timeout(300)
class SecuredMirrorTest {
    private static final String[] COPYING = {
        "--operation describe --cluster-resource --group *",
        "--operation read,describe-configs --topic orders,tidemark-drill- --prefixed"
    };

    @Test
    void aLinkCopiesRecordsOffsetsAndAclsAndSwitchesOver(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create orders");
            east.admin("produce orders -f DIR/lines");
            east.admin("consume orders --group billing --from earliest --max 1");
            east.admin("acl add --user bob --consumer --topic ord --group bill --prefixed");
            east.addUser("first", COPYING);
            String create =
                    "mirror create dr --sync-acls --sync-interval 200ms --source " + east.cluster.bootstrapServers();
            assertThat(west.run("admin", 1, create)).contains("no .properties file");
            west.addSource(east, "first");
            west.admin(create);
            west.await("acl list --user bob", acls -> acls.contains("orders") && acls.contains("billing"));

            east.addUser("second", COPYING);
            west.addSource(east, "second");
            east.admin("user delete first --yes");
            east.admin("acl remove --user bob --yes");
            east.admin("produce orders -f DIR/lines");
            west.await("acl list", acls -> acls.contains("User:second") && !acls.contains("User:bob"));
            west.await("consume orders --from earliest", "a\nb\n".repeat(2)::equals);

            String drill = "drill failover dr --partitions 1 --records 10";
            assertThat(west.run("admin", 1, drill)).contains("--source-client-config-file");
            west.admin(drill + " --source-client-config-file " + east.settings("admin"));
            switchOver(east, west);
        }
    }

    @Test
    void anIncrementalFailbackNeedsDeleteAndItsCopyHasTheDenialsOfTheOriginal(@TempDir Path directory)
            throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create orders --partitions 1");
            east.admin("produce orders -f DIR/lines");
            east.addUser("link", COPYING);
            east.admin("acl add --user link --operation alter --topic orders --cluster-resource");
            west.addSource(east, "link");
            west.addUser("back", COPYING);
            east.addSource(west, "back");
            west.admin("mirror create dr --source " + east.cluster.bootstrapServers());
            west.await("mirror describe dr", text -> text.contains("copying"));
            west.await("consume orders --from earliest", "a\nb\n"::equals);
            west.admin("mirror pause dr");
            west.await("mirror describe dr", text -> text.matches("(?s).*orders-0 +paused.*"));
            east.admin("produce orders -f DIR/lines");
            west.admin("mirror failover dr --yes");

            String failback = "mirror failback dr --incremental --timeout 60s";
            assertThat(west.admin(failback + " --dry-run"))
                    .contains("orders is copied in full")
                    .contains("TOPIC_DELETE");
            east.admin("acl add --user link --operation delete,create,write,alter --topic orders --prefixed");
            assertAHiddenReaderPreventsTheTruncation(east, west, failback);
            assertThat(west.admin(failback + " --yes")).doesNotContain("copied in full");
            east.await("consume orders.diverged.1 --from earliest", "a\nb\n"::equals);
            east.await("consume orders --from earliest", "a\nb\n"::equals);

            east.addUser("bob", "--operation read --topic orders. --prefixed");
            assertThat(east.run("bob", 1, "consume orders.diverged.1 --from earliest"))
                    .contains("orders.diverged.1");
        }
    }

    @Test
    void aUserThatMayNotReadTheOffsetsTopicStillCopiesTransactionsAndOffsets(@TempDir Path directory)
            throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create orders --partitions 1");
            try (TransactionalProducer producer =
                    TransactionalProducer.create(east.cluster.clientConfig().with("transactional.id", "shop"))) {
                producer.begin();
                producer.send(new ProducerRecord(
                                "orders", OptionalInt.of(0), OptionalLong.empty(), null, new byte[] {'a'}, List.of()))
                        .join();
                producer.commit();
            }
            east.admin("consume orders --group billing --from earliest --max 1");
            east.addUser("link", COPYING);
            east.admin("acl add --user link --operation describe --topic __consumer_offsets");
            west.addSource(east, "link");
            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());

            west.await("mirror failover dr --dry-run -o json", plan -> plan.contains("needs Read on"));
            west.await("group list", groups -> groups.contains("billing"));
            west.await("consume orders --from earliest", "a\n"::equals);
            assertThat(west.run("admin", 3, "mirror failover dr --yes")).contains("at risk", "needs Read on");
            assertThat(west.admin("consume orders --from earliest")).isEqualTo("a\n");
        }
    }

    @Test
    void thePlanWarnsOfOffsetsThatPassACutWhichCannotMove(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1);
                TransactionalProducer stuck = TransactionalProducer.create(east.cluster
                        .clientConfig()
                        .with("transactional.id", "shop")
                        .with("transaction.timeout.ms", "600000"))) {
            east.admin("topic create orders --partitions 1");
            stuck.begin();
            stuck.send(ProducerRecord.of("orders", null, new byte[1])).join();
            east.addUser("link", COPYING);
            west.addSource(east, "link");

            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());

            west.await("mirror failover dr --dry-run -o json", plan -> plan.contains("needs Read on"));
        }
    }

    private static void assertAHiddenReaderPreventsTheTruncation(SecuredSite east, SecuredSite west, String failback) {
        east.admin("acl add --user link --deny --operation describe --group payroll");
        try (GroupConsumer reader = GroupConsumer.create(
                east.cluster.clientConfig().with("group.id", "payroll").with("auto.offset.reset", "earliest"))) {
            reader.subscribe(List.of("orders"));
            Polling.await().until(() -> !reader.poll(Duration.ofMillis(100)).isEmpty());
            assertThat(west.admin(failback + " --dry-run"))
                    .contains("orders is copied in full")
                    .contains("Describe on all groups");
        }
        east.admin("acl remove --user link --deny --operation describe --group payroll --yes");
        west.await(failback + " --dry-run", plan -> plan.contains("orders") && !plan.contains("copied in full"));
    }

    private static void switchOver(SecuredSite east, SecuredSite west) throws IOException {
        String command = "mirror switchover dr --yes --timeout 60s";
        assertThat(west.run("admin", 1, command)).contains("may not describe __consumer_offsets");
        east.admin("acl add --user second --operation describe --topic __consumer_offsets");
        assertThat(west.run("admin", 1, command)).contains("needs Alter on the source cluster");
        east.admin("acl add --user second --operation alter --topic orders --cluster-resource");
        west.addUser("back", COPYING);
        east.addSource(west, "back");
        west.admin(command);

        assertThat(west.admin("consume orders --group billing --max 1")).startsWith("b\n");
        west.admin("produce orders -f DIR/lines");
        east.await("consume orders --from earliest", "a\nb\n".repeat(3)::equals);
    }
}
