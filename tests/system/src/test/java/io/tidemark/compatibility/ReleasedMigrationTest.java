// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.SubmitCommandRequest;
import io.tidemark.v1.SubmitCommandResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The data of a release below level 12 migrates at its first start, and a kill at any step of that loses nothing. */
@Timeout(300)
class ReleasedMigrationTest {
    private static final String REGISTERED = "registered with broker epoch";

    /** The log lines just before the migration, just after it, and after the first start of the logs. */
    private static final List<String> MOMENTS = List.of("is the active controller", "MigrateCluster[", REGISTERED);

    @TempDir
    Path directory;

    @Test
    void theFirstReleaseRunsAsACurrentCluster() throws IOException {
        assertFirstReleaseOpens(NodeHost.THIS_JVM);
    }

    @Test
    @Tag("full")
    void theFirstReleaseSurvivesKills() throws IOException {
        assertFirstReleaseOpens(ReleasedMigrationTest::startAfterKills);
    }

    private void assertFirstReleaseOpens(NodeHost host) throws IOException {
        Release.V0_1_0.unpack("killed", directory);
        try (SingleNode node = new SingleNode(host, directory, List.of("cluster.id=released"))) {
            assertThat(levelOf(node)).isEqualTo(FeatureLevel.LATEST);
            assertThat(SampleData.contents(node)).isEqualTo(Release.V0_1_0.lines("killed"));
            SampleTransactions.createTopics(node);
            SampleTransactions.append(node, 1);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V0_1_0")
    @Tag("full")
    void recordsOffsetsUsersAndLinksSurviveKills(Release release) throws IOException {
        release.unpack("sites", directory);
        try (SampleSites sites = new SampleSites(ReleasedMigrationTest::startAfterKills, directory)) {
            for (SingleNode node : List.of(sites.source(), sites.target())) {
                assertThat(levelOf(node))
                        .isEqualTo(release == Release.V0_5_0 ? FeatureLevel.OLDEST_SERVED : FeatureLevel.LATEST);
                assertThat(SampleData.contents(node)).isEqualTo(release.lines("records"));
            }
            assertThat(sites.groupsAndAccess()).containsSubsequence(release.lines("groups-and-access"));
            if (release.hasTransactions()) {
                SampleTransactions.fenceOpen(sites.source());
                assertThat(SampleTransactions.committed(sites.source())).isEqualTo(release.lines("committed"));
                assertThat(SampleTransactions.committed(sites.target())).isEqualTo(release.lines("committed"));
            }
            sites.append(3);
        }
    }

    /** The cluster has stayed at feature level 7, at which the name is a user's. */
    @Test
    @Tag("full")
    void aUsersTopicWithTheNameOfTheTransactionTopicKeepsItsRecordsAndOffsets() throws IOException {
        Release.V0_2_0.unpack("sites", directory);
        Path site = directory.resolve("source");
        List<String> settings = List.of("cluster.id=source");
        byte[] value = {1, 2, 3};
        try (SingleNode old = new SingleNode(new NodeHost.Distribution(Release.V0_5_0.home()), site, settings);
                Producer producer = Producer.create(old.config())) {
            createAsTheSecondReleaseDid(old, "__transaction_state");
            producer.send(ProducerRecord.of("__transaction_state", null, value)).join();
            old.run("group reset readers --topic __transaction_state --yes --to 1");
        }
        for (int start = 0; start < 2; start++) {
            try (SingleNode node = new SingleNode(NodeHost.THIS_JVM, site, settings)) {
                if (start == 0) {
                    SampleTransactions.createTopics(node);
                }
                SampleTransactions.append(node, start + 1);
                assertThat(SampleData.records(node, "__transaction_state.user"))
                        .extracting(ConsumerRecord::value)
                        .containsExactly(value);
                assertThat(node.run("group describe readers")).containsPattern("__transaction_state.user-0 +1 ");
            }
        }
    }

    /** Later brokers refuse the name, so the command goes straight to the controller. */
    private static void createAsTheSecondReleaseDid(SingleNode node, String topic) {
        var create = new ClusterCommand.CreateTopic(topic, new UUID(1, 1), 1, 1, new TreeMap<>(), List.of());
        ManagedChannel channel = Grpc.newChannelBuilder(node.address(), InsecureChannelCredentials.create())
                .build();
        try {
            SubmitCommandResponse response = ControllerServiceGrpc.newBlockingStub(channel)
                    .submitCommand(SubmitCommandRequest.newBuilder()
                            .setClusterId("source")
                            .setCommand(MetadataCodec.toProto(create, new CommandContext(-1, 0, 0, 0)))
                            .build());
            assertThat(response.getAnswer().getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        } finally {
            channel.shutdownNow();
        }
    }

    private static int levelOf(SingleNode node) {
        try (Admin admin = Admin.create(node.config())) {
            return admin.describeQuorum().getFeatureLevel();
        }
    }

    private static NodeHost.Running startAfterKills(Path config) throws IOException {
        for (String moment : MOMENTS) {
            NodeHost.Running node = ReleasedDataTest.CURRENT.start(config);
            try {
                Awaitility.await(moment)
                        .atMost(SingleNode.LIMIT)
                        .pollInterval(Duration.ofMillis(2))
                        .until(() -> {
                            node.assertAlive();
                            String log =
                                    contentOf(config.resolveSibling("node.log").toFile());
                            return log.contains(moment) || log.contains(REGISTERED);
                        });
            } finally {
                node.kill();
            }
        }
        return NodeHost.THIS_JVM.start(config);
    }
}
