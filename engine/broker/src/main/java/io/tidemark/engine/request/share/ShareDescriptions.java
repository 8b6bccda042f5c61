// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DescribeSharePartitionsRequest;
import io.tidemark.v1.DescribeSharePartitionsResponse;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Describes the share groups in the partitions that this broker leads. Thread-safe and non-blocking. */
public record ShareDescriptions(ShareRequests shares, DataPath path) {
    /** Throws {@code RejectedRequestException} if the caller may not describe the group that it names. */
    public CompletionStage<DescribeSharePartitionsResponse> describe(
            RequestContext context, DescribeSharePartitionsRequest request) {
        Authorizer authorizer = path.authorizer();
        String groupId = request.getGroupId();
        if (!groupId.isEmpty()) {
            authorizer.require(context, Permission.GROUP_DESCRIBE, groupId);
        }
        Predicate<String> showsGroup = id ->
                (groupId.isEmpty() || groupId.equals(id)) && authorizer.allows(context, Permission.GROUP_DESCRIBE, id);
        Predicate<String> showsTopic = name -> authorizer.allows(context, Permission.TOPIC_DESCRIBE, name);
        return shares.samples().thenCombine(shares.deadLetterProblems(showsGroup, showsTopic), (samples, problems) -> {
            DescribeSharePartitionsResponse.Builder response =
                    DescribeSharePartitionsResponse.newBuilder().addAllDeadLetterProblems(problems);
            for (ShareSample sample : samples) {
                TopicImage topic = path.image().get().topics().get(sample.key().topicId());
                if (topic != null
                        && !topic.isDeleted()
                        && showsGroup.test(sample.groupId())
                        && showsTopic.test(topic.name())) {
                    response.addPartitionsBuilder()
                            .setGroupId(sample.groupId())
                            .setTopic(topic.name())
                            .setPartition(sample.key().partition())
                            .setInFlight(sample.acquired())
                            .setPendingDeadLetters(sample.awaitingDeadLetters())
                            .setDeadLetterProblem(sample.deadLetterProblem());
                }
            }
            return response.build();
        });
    }
}
