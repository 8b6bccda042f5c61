// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import java.util.List;

/** Whether a group can be copied as the type that it has in the source. */
public final class GroupTypes {
    private GroupTypes() {}

    /**
     * Why the offsets cannot be committed here; empty if they can. A position under the wrong type would look copied, and its
     * consumers could not join.
     */
    public static String obstacle(List<SourceOffset> offsets, DescribeGroupResponse local) {
        boolean isShare = offsets.stream().anyMatch(offset -> offset.share() != null);
        boolean exists = local.getOffsetsCount() > 0 || !local.getProtocol().isEmpty();
        // The coordinator converts a share group whose stored copy is a consumer group.
        boolean isConverted = isShare
                && local.getOffsetsCount() > 0
                && local.getOffsetsList().stream().allMatch(CommittedOffset::getMirrored);
        if (exists
                && !isConverted
                && local.getMembersCount() == 0
                && isShare != local.getProtocol().equals("share")) {
            return "it is a " + type(isShare) + " in the source and a " + type(!isShare)
                    + " here; delete it here, or exclude it";
        }
        return "";
    }

    private static String type(boolean isShare) {
        return isShare ? "share group" : "consumer group";
    }
}
