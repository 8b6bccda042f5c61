// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import com.google.protobuf.ByteString;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ForgetTiers;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierIdentity;
import java.util.SortedMap;

/** The commands of tiered storage for {@link Samples}. */
final class TierSamples {
    private static final TierContent CONTENT = TierContent.newBuilder()
            .setRootKey("t/root")
            .setStartOffset(5)
            .setEndOffset(90)
            .setSizeBytes(7_000)
            .addEpochs(2)
            .addEpochOffsets(5)
            .setMaxTimestampMs(1_700)
            .setNewestMs(1_600)
            .setCompactedEndOffset(8)
            .build();

    private TierSamples() {}

    static void addTo(SortedMap<String, ClusterCommand> commands) {
        ByteString topicId = IdCodec.write(Samples.TOPIC);
        commands.put(
                "identify-tier",
                new TierCommands.Identify(
                        TierIdentity.newBuilder().setTierId("t").build()));
        commands.put(
                "commit-tier",
                new TierCommands.Commit(CommitTier.newBuilder()
                        .setBrokerId(3)
                        .setBrokerEpoch(41)
                        .addChanges(TierChange.newBuilder()
                                .setTopicId(topicId)
                                .setPartition(1)
                                .setLeaderEpoch(2)
                                .setStartOffset(6)
                                .setLogEndOffset(99)
                                .setContent(CONTENT)
                                .setExpectedVersion(4)
                                .setExpectedEndOffset(70)
                                .setRecoveredVersion(9))
                        .build()));
        commands.put(
                "adopt-tier",
                new TierCommands.Adopt(AdoptTier.newBuilder()
                        .setTopicId(topicId)
                        .setMount(true)
                        .addPartitions(AdoptedPartition.newBuilder()
                                .setPartition(1)
                                .setContent(CONTENT)
                                .addPrefixes("t/"))
                        .build()));
        commands.put(
                "forget-tiers",
                new TierCommands.Forget(
                        ForgetTiers.newBuilder().addTopicIds(topicId).build()));
    }
}
