// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.SharePartitionActivity;
import java.util.List;
import java.util.stream.Stream;

/** Finds the share groups whose dead letters are not written. */
final class DeadLetterCheckup {
    private DeadLetterCheckup() {}

    /** None if the brokers cannot be asked, because other findings then give the cause. */
    static List<Finding> run(Admin admin) {
        try {
            return run(admin.describeDeadLetterProblems(), admin.describeSharePartitions());
        } catch (TidemarkException e) {
            return List.of();
        }
    }

    /** One finding for each group, topic and cause. A lasting cause is not repeated for the topics in which it was met. */
    private static List<Finding> run(List<DeadLetterProblem> lasting, List<SharePartitionActivity> partitions) {
        Stream<Finding> configured = lasting.stream()
                .map(problem -> finding(
                        problem.getTopic(),
                        "cannot take the dead letters of share group " + problem.getGroupId()
                                + ", so they wait and eventually stop its deliveries: " + problem.getMessage()));
        Stream<Finding> met = partitions.stream()
                .filter(partition -> !partition.getDeadLetterProblem().isEmpty())
                .filter(partition -> lasting.stream()
                        .noneMatch(problem -> problem.getGroupId().equals(partition.getGroupId())))
                .map(partition -> finding(
                        partition.getTopic(),
                        "is read by share group " + partition.getGroupId() + ", whose dead letters are not written: "
                                + partition.getDeadLetterProblem()));
        return Stream.concat(configured, met).distinct().toList();
    }

    private static Finding finding(String topic, String text) {
        return new Finding(
                FindingCode.DEAD_LETTERS_NOT_WRITTEN,
                Resource.topic(topic),
                text.replaceAll("\\p{C}", "?"),
                "correct the dead-letter topic, its ACLs or the group's configs; see 'tidemark group configs'");
    }
}
