// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.TopicAncestors;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Validates topic statuses, and derives the epochs that go with a change of status. */
final class StatusRules {
    private static final int OWNER_MAX_CHARS = 255;
    private static final int ORIGINS_MAX = 16;
    private static final int ORIGIN_MAX_BYTES = 1024;

    private StatusRules() {}

    /** Writable is stored as the default value, so an ordinary topic has no status on disk. */
    static TopicState stored(TopicState state) {
        return state == TOPIC_STATE_WRITABLE ? TOPIC_STATE_UNSPECIFIED : state;
    }

    /** Records ancestors, from the level at which every voter does. */
    static void addAncestors(ClusterDraft cluster, UUID topicId, List<ByteString> ids, TopicStatus.Builder status) {
        if (cluster.before().featureLevel() >= FeatureLevel.TOPIC_ANCESTORS) {
            status.addAllAncestorIds(TopicAncestors.missing(Uuids.toBytes(topicId), status, ids));
        }
    }

    /** Why the status is invalid; null if it is valid. */
    static @Nullable String problem(TopicStatus status) {
        if (status.getState() == TopicState.UNRECOGNIZED) {
            return "topic state " + status.getStateValue() + " is unknown";
        }
        if (TopicStates.isCopy(status.getState()) && status.getOwner().isEmpty()) {
            return "the state " + TopicStates.label(status.getState()) + " requires an owner";
        }
        if (status.getOwner().length() > OWNER_MAX_CHARS) {
            return "an owner may have at most " + OWNER_MAX_CHARS + " characters";
        }
        if (status.getOriginsCount() > ORIGINS_MAX
                || status.getOriginsList().stream().anyMatch(origin -> origin.getSerializedSize() > ORIGIN_MAX_BYTES)) {
            return "a topic may have at most " + ORIGINS_MAX + " origins of " + ORIGIN_MAX_BYTES + " bytes each";
        }
        return null;
    }

    /** Starts a new leader epoch in each partition whose name, owner or state differs, which fences requests in flight. */
    static TopicImage fenced(ClusterDraft cluster, TopicImage before, TopicImage after) {
        int lowestEpoch = ForkHistory.lowestEpoch(cluster, after.status());
        boolean all = !before.name().equals(after.name())
                || !before.status().getOwner().equals(after.status().getOwner());
        List<PartitionImage> partitions = new ArrayList<>();

        for (PartitionImage partition : after.partitions()) {
            int number = partitions.size();
            PartitionDraft draft = new PartitionDraft(partition);
            if (all || before.state(number) != after.state(number)) {
                draft.bumpLeaderEpoch();
            }
            draft.raiseLeaderEpochTo(lowestEpoch);
            partitions.add(draft.result());
        }
        return after.withPartitions(partitions);
    }
}
