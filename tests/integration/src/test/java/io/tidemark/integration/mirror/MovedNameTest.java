// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A link is created with the name that applications use, and that name then moves to another cluster. */
@Timeout(180)
@Tag("ci")
class MovedNameTest {
    @Test
    void theOldSourceIsFencedAndFailedBackAfterItsNameHasMovedToTheTarget() throws IOException {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1);
                MovableName name = new MovableName(east.cluster.bootstrapServers())) {
            mirror(east, west, name.address());
            east.cluster.kill(1);
            name.moveTo(west.cluster.bootstrapServers());
            west.mirrors.failover("orders");
            west.write("orders", "b");
            east.startStoppedNodes();

            awaitFenced(east, west);
            west.mirrors.failback("orders");
            east.awaitRecordsAndGaps("orders", "a", "b");
        }
    }

    @Test
    @Tag("full")
    void aRestartedTargetWithCredentialsIgnoresAThirdCluster(@TempDir Path credentials, @TempDir Path copies)
            throws IOException {
        try (LinkSite east = new LinkSite(1);
                LinkSite north = new LinkSite(1);
                LinkSite west = new LinkSite(
                        1,
                        Map.of("offsets.topic.num.partitions", "1", "mirror.credentials.dir", credentials.toString()));
                MovableName name = new MovableName(east.cluster.bootstrapServers())) {
            Files.writeString(credentials.resolve("east.properties"), "bootstrap.servers=" + name.address());
            north.create("orders", "n", "o", "p");
            mirror(east, west, name.address());
            west.cluster.stop(1);
            east.cluster.stop(1);
            DiskCopy unfenced = DiskCopy.take(east.cluster.dataDirectory(1), copies.resolve("east"));
            east.startStoppedNodes();
            name.moveTo(north.cluster.bootstrapServers());
            west.startStoppedNodes();
            east.write("orders", "b");
            east.create("orders-new", "c");
            west.awaitRecords("orders", "a", "b");
            west.awaitRecords("orders-new", "c");

            west.mirrors.failover("orders");
            awaitFenced(east, west);
            east.cluster.stop(1);
            unfenced.putBack();
            west.cluster.stop(1);
            west.startStoppedNodes();
            east.startStoppedNodes();
            awaitFenced(east, west);
            north.write("orders", "q");
        }
    }

    @Test
    @Tag("full")
    void aChangedAddressAndAReversedLinkKeepTheBrokersToo() throws IOException {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1);
                MovableName name = new MovableName(east.cluster.bootstrapServers())) {
            mirror(east, west, east.cluster.bootstrapServers());
            west.pause("orders");
            west.mirrors.alter(AlterMirrorRequest.newBuilder()
                    .setName("orders")
                    .setSource(name.address())
                    .build());
            name.moveTo(west.cluster.bootstrapServers());
            west.mirrors.resume("orders");
            eventually(() -> west.mirrors.submit(SwitchMirrorRequest.newBuilder()
                    .setName("orders")
                    .setKind(MIRROR_SWITCH_SWITCHOVER)
                    .setExecute(true)
                    .setOptions(MirrorSwitchOptions.newBuilder().setReverseSource(name.address()))
                    .build()));
            west.mirrors.awaitSwitch("orders", LinkSite.LIMIT);
            eventually(
                    () -> assertThat(east.mirrors.describe("orders").getLink().getSourceBrokersList())
                            .isNotEmpty());

            name.moveTo("");
            west.write("orders", "b");
            east.awaitRecords("orders", "a", "b");
            name.moveTo(east.cluster.bootstrapServers());
            east.mirrors.failover("orders");
            awaitFenced(west, east);
        }
    }

    @Test
    @Tag("full")
    void aKafkaSourceIsFollowedAtItsBrokers() throws IOException {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1);
                MovableName name = new MovableName(east.cluster.kafkaBootstrap())) {
            mirror(east, west, "kafka://" + name.address());
            west.cluster.stop(1);
            name.moveTo(west.cluster.kafkaAddress(1));
            west.startStoppedNodes();
            east.write("orders", "b");
            east.create("orders-new", "c");

            west.awaitRecords("orders", "a", "b");
            west.awaitRecords("orders-new", "c");
            eventually(() -> west.mirrors.switchover("orders"));
        }
    }

    private static void mirror(LinkSite source, LinkSite target, String address) {
        source.create("orders", "a");
        target.mirrors.create(source.spec("orders").setSource(address).build());
        target.awaitRecords("orders", "a");
    }

    private static void awaitFenced(LinkSite source, LinkSite target) {
        eventually(() -> {
            assertThat(source.topic("orders").getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY);
            assertThat(target.mirrors.describe("orders").getLink().getSourceFenced())
                    .isTrue();
        });
    }
}
