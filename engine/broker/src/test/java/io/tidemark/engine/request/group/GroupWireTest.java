// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.Member;
import io.tidemark.engine.group.PendingOffsets;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.TopicPartitions;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class GroupWireTest {
    private static final UUID OPEN = new UUID(0, 1);
    private static final UUID SECRET = new UUID(0, 2);
    private static final ClusterImage IMAGE = new ClusterImage(
            1,
            "c",
            TreePMap.empty(),
            TreePMap.singleton(OPEN, topic(OPEN, "open")).plus(SECRET, topic(SECRET, "secret")),
            TreePMap.singleton("open", OPEN).plus("secret", SECRET),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);

    private final GroupWire wire = new GroupWire(
            () -> IMAGE, (context, permission, resource) -> !resource.equals("secret"), RequestContext.LOCAL);
    private final GroupReply reply = new GroupReply.Described(List.of(group("open"), group("secret")));

    @Test
    void listsOnlyVisibleGroups() {
        assertThat(wire.listing(List.of(reply), false).getGroupsList())
                .extracting(GroupListing::getGroupId)
                .containsExactly("open");
    }

    @Test
    void omitsHiddenTopicsFromMembersAndOffsets() {
        assertThat(wire.description(reply).toString()).contains("open").doesNotContain("secret");
        assertThat(wire.offsets(FetchOffsetsRequest.getDefaultInstance(), reply).toString())
                .contains("open")
                .doesNotContain("secret");
    }

    @Test
    void aDeletedTopicStaysHidden() {
        TopicImage deleted =
                new TopicImage(SECRET, "secret", topic(SECRET, "secret").partitions(), new TreeMap<>(), 1);
        ClusterImage image = new ClusterImage(
                1,
                "c",
                TreePMap.empty(),
                TreePMap.singleton(OPEN, topic(OPEN, "open")).plus(SECRET, deleted),
                TreePMap.singleton("open", OPEN),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
        GroupWire later = new GroupWire(
                () -> image, (context, permission, resource) -> !resource.equals("secret"), RequestContext.LOCAL);
        FetchOffsetsRequest all = FetchOffsetsRequest.getDefaultInstance();

        assertThat(later.description(reply).build())
                .isEqualTo(wire.description(reply).build());
        assertThat(later.offsets(all, reply).build())
                .isEqualTo(wire.offsets(all, reply).build());
    }

    @Test
    void deniesTheOffsetOfAHiddenTopicThatIsRequestedByName() {
        FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                .addTopics(TopicPartitions.newBuilder().setTopic("secret").addPartitions(0))
                .build();

        assertThat(wire.offsets(request, reply).getOffsets(0).getError())
                .isEqualTo(ErrorCode.ERROR_CODE_NOT_AUTHORIZED);
    }

    @Test
    void withholdsAnOffsetThatAnOpenTransactionMayChangeOnlyIfItIsNamed() {
        PendingOffsets open = new PendingOffsets(
                new PendingOffsets.Transaction("t", 1, 0, 1),
                0,
                TreePMap.singleton(
                        new PartitionKey(OPEN, 0), new PendingOffsets.Entry(new CommittedOffset(9, 0, "", 0), 1)));
        GroupReply pending = new GroupReply.Described(List.copyOf(new Groups(TreePMap.singleton("open", group("open")))
                .with(new GroupRecord.Pending("open", 1, open))
                .byId()
                .values()));
        FetchOffsetsRequest named = FetchOffsetsRequest.newBuilder()
                .addTopics(TopicPartitions.newBuilder().setTopic("open").addPartitions(0))
                .build();

        assertThat(wire.offsets(named, pending).getError()).isEqualTo(ErrorCode.ERROR_CODE_COORDINATOR_LOADING);
        assertThat(wire.offsets(FetchOffsetsRequest.getDefaultInstance(), pending)
                        .getOffsets(0)
                        .getOffset())
                .isEqualTo(5);
        assertThat(wire.description(pending).getHasPendingOffsets()).isTrue();
    }

    private static TopicImage topic(UUID id, String name) {
        List<Integer> none = List.of();
        PartitionImage partition = new PartitionImage(
                List.of(1),
                none,
                none,
                List.of(1),
                none,
                none,
                1,
                0,
                0,
                1,
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
        return new TopicImage(id, name, List.of(partition), new TreeMap<>());
    }

    private static Group group(String id) {
        CommittedOffset offset = new CommittedOffset(5, 0, "", 0);
        TreePMap<PartitionKey, CommittedOffset> offsets =
                TreePMap.singleton(new PartitionKey(OPEN, 0), offset).plus(new PartitionKey(SECRET, 0), offset);
        Member member = new Member("", "", "", new TreeSet<>(List.of("open", "secret")), 1, "", "", ByteString.EMPTY);
        return new Group(
                id,
                null,
                TreePMap.singleton("m", member),
                TreePMap.singleton("m", new TreeSet<>(offsets.keySet())),
                TreePMap.empty(),
                offsets);
    }
}
