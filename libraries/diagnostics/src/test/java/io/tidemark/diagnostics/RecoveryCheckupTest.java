// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static io.tidemark.diagnostics.FindingCode.CLUSTER_NOT_BACKED_UP;
import static io.tidemark.diagnostics.FindingCode.CLUSTER_NOT_MIRRORED;
import static io.tidemark.diagnostics.FindingCode.TOPIC_NOT_MIRRORED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryCheckupTest {
    private static final long NOW_MS = 10_000;

    private final DescribeBackupsResponse.Builder recorded =
            DescribeBackupsResponse.newBuilder().setSupported(true).setWallTimeMs(NOW_MS);
    private final List<TopicDescription.Builder> topics = new ArrayList<>();
    private String host = "node1.example.net";

    @Test
    void aClusterWithoutARecentBackupHasAnError() {
        add("orders", 0);
        add("stale", 1);

        assertThat(codes()).containsExactly(TOPIC_NOT_MIRRORED, TOPIC_NOT_MIRRORED, CLUSTER_NOT_BACKED_UP);
        assertThat(CLUSTER_NOT_BACKED_UP.severity()).isEqualTo(Severity.ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "::1"})
    void aClusterOnLoopbackKeepsOnlyItsWarnings(String loopback) {
        host = loopback;
        assertThat(codes()).isEmpty();
        add("orders", 0);
        assertThat(codes()).containsExactly(TOPIC_NOT_MIRRORED);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "-1, true", "-2000, false"})
    void aContinuousBackupThatFallsSilentIsAnErrorForAsLongAsItsLastPointWouldPass(long dueInMs, boolean isError) {
        add("orders", NOW_MS);
        add("other", NOW_MS);
        recorded.getStatusesBuilder(0).setNextReportDueMs(NOW_MS + dueInMs);

        assertThat(codes().contains(CLUSTER_NOT_BACKED_UP)).isEqualTo(isError);
    }

    @Test
    void withABackupASecondSiteIsOnlyAdvice() {
        add("orders", NOW_MS);

        assertThat(codes()).containsExactly(CLUSTER_NOT_MIRRORED);
        assertThat(CLUSTER_NOT_MIRRORED.severity()).isEqualTo(Severity.INFO);
    }

    @Test
    void aTopicThatTheBackupLacksOrThatWasSetAsideKeepsItsWarning() {
        add("orders", NOW_MS);
        add("new", 0);
        add("orders.diverged.1", NOW_MS).getStatusBuilder().setOwner(ReservedNames.DIVERGED_OWNER);

        assertThat(codes()).containsExactly(TOPIC_NOT_MIRRORED, TOPIC_NOT_MIRRORED, CLUSTER_NOT_MIRRORED);
    }

    @Test
    void aTopicThatAMirrorLeavesOutKeepsItsWarning() {
        add("orders", NOW_MS);
        add("mirrored", NOW_MS);
        recorded.getStatusesBuilder(1).getMirrorBuilder().setTimeMs(NOW_MS);

        assertThat(codes()).contains(TOPIC_NOT_MIRRORED).doesNotContain(CLUSTER_NOT_MIRRORED);
    }

    @Test
    void aStandbyNeedsNoBackupOfItsCopies() {
        add("orders", 0).getStatusBuilder().setState(TopicState.TOPIC_STATE_MIRROR);

        assertThat(codes()).doesNotContain(CLUSTER_NOT_BACKED_UP, CLUSTER_NOT_MIRRORED);
    }

    @Test
    void anEmptyClusterDoesNotPassForBackedUp() {
        assertThat(codes()).containsExactly(CLUSTER_NOT_BACKED_UP);
        assertThat(findings()).singleElement().asString().contains("cannot show whether a backup runs");
    }

    private TopicDescription.Builder add(String name, long backedUpMs) {
        ByteString id = ByteString.copyFromUtf8(name);
        recorded.addStatusesBuilder().setTopicId(id).setRestorableUntilMs(backedUpMs);
        topics.add(TopicDescription.newBuilder().setName(name).setTopicId(id));
        return topics.get(topics.size() - 1);
    }

    private List<FindingCode> codes() {
        return findings().stream().map(Finding::code).toList();
    }

    private List<Finding> findings() {
        DescribeClusterResponse.Builder cluster = DescribeClusterResponse.newBuilder();
        cluster.addBrokersBuilder().getEndpointBuilder().setHost(host);
        List<TopicDescription> built =
                topics.stream().map(TopicDescription.Builder::build).toList();
        SiteCheckup sites = new SiteCheckup(recorded.build(), List.of());
        List<Finding> ofTopics = built.stream()
                .flatMap(topic -> sites.run(topic, BrokerSites.NONE).stream())
                .toList();
        BackupCheckup backups = new BackupCheckup(recorded.build(), Duration.ofSeconds(1));
        return new RecoveryCheckup(backups, sites.hasMirrors(), cluster.build()).summarize(ofTopics, built);
    }
}
