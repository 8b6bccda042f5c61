// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static io.tidemark.diagnostics.FindingCode.TOPIC_MIRROR_BEHIND;
import static io.tidemark.diagnostics.FindingCode.TOPIC_NOT_MIRRORED;
import static io.tidemark.diagnostics.FindingCode.TOPIC_SURVIVES_SITE_LOSS;
import static io.tidemark.diagnostics.SiteCheckup.BEHIND_MS;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SiteCheckupTest {
    private static final long NOW_MS = 1_000_000;

    private final TopicDescription.Builder topic = TopicDescription.newBuilder().setName("orders");
    private final DescribeBackupsResponse.Builder recorded =
            DescribeBackupsResponse.newBuilder().setSupported(true).setWallTimeMs(NOW_MS);
    private final MirrorDescription.Builder mirror = MirrorDescription.newBuilder();

    @Test
    void aSourceNeedsARecentReceipt() {
        assertThat(codes()).containsExactly(TOPIC_NOT_MIRRORED);
        var receipt = recorded.addStatusesBuilder().getMirrorBuilder().setTimeMs(NOW_MS - BEHIND_MS);
        assertThat(codes()).containsExactly(TOPIC_SURVIVES_SITE_LOSS);
        receipt.setRecoveryPointMs(1);
        assertThat(codes()).containsExactly(TOPIC_MIRROR_BEHIND);
    }

    @Test
    void aReceiptFromTheFutureIsNotKnownToBeRecent() {
        var receipt = recorded.addStatusesBuilder().getMirrorBuilder().setTimeMs(NOW_MS + 5_000);
        assertThat(codes()).containsExactly(TOPIC_SURVIVES_SITE_LOSS);
        receipt.setTimeMs(NOW_MS + 5_001);
        assertThat(codes()).containsExactly(TOPIC_MIRROR_BEHIND);
    }

    @Test
    void aReceiptDoesNotCoverATopicThatAFailbackSetAside() {
        recorded.addStatusesBuilder().getMirrorBuilder().setTimeMs(NOW_MS);
        topic.getStatusBuilder().setState(TopicState.TOPIC_STATE_READ_ONLY).setOwner("diverged");
        assertThat(codes()).containsExactly(TOPIC_NOT_MIRRORED);
    }

    @Test
    void aTopicThatARestorePutInThePlaceOfAMirroredOneNeedsAResync() {
        ByteString replaced = ByteString.copyFromUtf8("replaced");
        recorded.addStatusesBuilder().setTopicId(replaced).getMirrorBuilder().setLink("dr");
        topic.getStatusBuilder().addOriginsBuilder().setTopicId(replaced).setTopic("orders");
        SiteCheckup checkup = new SiteCheckup(recorded.build(), List.of());

        assertThat(checkup.run(topic.build(), BrokerSites.NONE))
                .singleElement()
                .asString()
                .contains("mirror resync dr");
        assertThat(checkup.run(topic.setName("copy").build(), BrokerSites.NONE))
                .singleElement()
                .asString()
                .contains("mirror create");
    }

    @Test
    void aMirrorTopicIsAsSafeAsItsWorstPartition() {
        topic.getStatusBuilder().setState(TopicState.TOPIC_STATE_MIRROR);
        assertThat(codes()).containsExactly(TOPIC_MIRROR_BEHIND);
        mirror.addPartitionsBuilder().setTopic("other").setState(MIRROR_PARTITION_STATE_STOPPED);
        mirror.addPartitionsBuilder().setTopic("orders").setState(MIRROR_PARTITION_STATE_COPYING);
        var worst = mirror.addPartitionsBuilder().setTopic("orders").setState(MIRROR_PARTITION_STATE_COPYING);
        assertThat(codes()).containsExactly(TOPIC_SURVIVES_SITE_LOSS);

        for (long ageMs : new long[] {-1, BEHIND_MS + 1}) {
            worst.setRecoveryPointMs(ageMs);
            assertThat(codes()).containsExactly(TOPIC_MIRROR_BEHIND);
        }
        worst.setRecoveryPointMs(0).setState(MIRROR_PARTITION_STATE_STOPPED);
        assertThat(codes()).containsExactly(TOPIC_MIRROR_BEHIND);
    }

    @Test
    void theRecoveryPointOfAChainIsSaidToCoverOnlyItsLastLink() {
        topic.getStatusBuilder().setState(TopicState.TOPIC_STATE_MIRROR).addOriginsBuilder();
        mirror.addPartitionsBuilder().setTopic("orders").setState(MIRROR_PARTITION_STATE_COPYING);
        SiteCheckup checkup = new SiteCheckup(recorded.build(), List.of(mirror.build()));
        assertThat(checkup.run(topic.build(), BrokerSites.NONE))
                .singleElement()
                .asString()
                .doesNotContain("itself a mirror");

        topic.getStatusBuilder().addOriginsBuilder();
        assertThat(checkup.run(topic.build(), BrokerSites.NONE))
                .singleElement()
                .asString()
                .contains("itself a mirror");
    }

    @Test
    void aLocalTopicThatBlocksALinkIsReported() {
        mirror.getReportBuilder()
                .addProblemsBuilder()
                .setSubject("orders")
                .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH);
        assertThat(codes()).contains(TOPIC_MIRROR_BEHIND);
    }

    @Test
    void aNodeWithoutMetadataHasNoFindings() {
        recorded.setSupported(false);
        assertThat(codes()).isEmpty();
    }

    private Stream<FindingCode> codes() {
        return new SiteCheckup(recorded.build(), List.of(mirror.build()))
                .run(topic.build(), BrokerSites.NONE).stream().map(Finding::code);
    }
}
