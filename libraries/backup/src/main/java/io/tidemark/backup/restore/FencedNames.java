// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicStatus;
import io.tidemark.warning.WarningCode;
import java.util.List;

/** Finds a name that a mirror link keeps from becoming writable. The cluster would refuse it only after the whole import. */
final class FencedNames {
    private FencedNames() {}

    /** The refusal of the first such name, if there is one. */
    static List<PlanWarning> refusals(List<TopicPlan> pending, ClusterTarget target) {
        for (TopicPlan topic : pending) {
            try {
                if (!topic.readOnly()) {
                    target.createTopic(trial(topic), TopicStatus.getDefaultInstance());
                }
            } catch (TidemarkException refused) {
                if (refused.code() == ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE) {
                    return List.of(WarningCode.NAME_RESERVED_BY_LINK.of(
                            topic.destination().name(),
                            "A mirror link reserves the name "
                                    + topic.destination().name()
                                    + ". Restore on the active site, or pass --rename with a name that the link does not"
                                    + " select. The cluster refuses to " + refused.getMessage()));
                } else if (refused.code() != ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS) {
                    // The real creation reports it, before the import.
                    break;
                }
            }
        }
        return List.of();
    }

    private static CreateTopicRequest trial(TopicPlan topic) {
        return CreateTopicRequest.newBuilder()
                .setName(topic.destination().name())
                .setPartitionCount(1)
                .setReplicationFactor(topic.replicationFactor())
                .putAllConfigs(topic.configs())
                .setValidateOnly(true)
                .build();
    }
}
