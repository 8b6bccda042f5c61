// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.SharePartitionActivity;
import java.util.List;

/** Finds the share groups whose dead letters are not written. */
final class DeadLetterCheckup {
    private DeadLetterCheckup() {}

    /** None if the brokers cannot be asked, because other findings then give the cause. */
    static List<Finding> run(Admin admin) {
        try {
            return run(admin.describeSharePartitions());
        } catch (TidemarkException e) {
            return List.of();
        }
    }

    /** One finding for each group, topic and cause. */
    static List<Finding> run(List<SharePartitionActivity> partitions) {
        return partitions.stream()
                .filter(partition -> !partition.getDeadLetterProblem().isEmpty())
                .map(partition -> new Finding(
                        FindingCode.DEAD_LETTERS_NOT_WRITTEN,
                        Resource.topic(partition.getTopic()),
                        ("is read by share group " + partition.getGroupId() + ", whose dead letters are not written: "
                                        + partition.getDeadLetterProblem())
                                .replaceAll("\\p{C}", "?"),
                        "correct the dead-letter topic, its ACLs or the group's configs; see 'tidemark group configs'"))
                .distinct()
                .toList();
    }
}
