// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_NOT_EMPTY;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.MirrorCutOffset;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.OffsetToCommit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

/** Commits the offsets of a cut to this cluster's groups. Calls block. */
record CutCommits(TargetCluster target, ExecutorService pool) {
    /** Keeps a commit with the longest metadata below the size of a batch. */
    static final int OFFSETS_PER_COMMIT = 64;

    /** Returns the offsets that may not have been committed. Those of groups in local use, and of other links' topics, are dropped. */
    List<MirrorCutOffset> commit(MirrorLink link, List<MirrorCutOffset> offsets) {
        Map<ByteString, TopicImage> topics = Links.topicsOf(target.image(), link).stream()
                .collect(Collectors.toMap(topic -> Uuids.toBytes(topic.topicId()), topic -> topic));
        List<List<MirrorCutOffset>> commits = offsets.stream()
                .filter(offset -> topics.containsKey(offset.getTopicId()))
                .collect(Collectors.groupingBy(MirrorCutOffset::getGroupId))
                .values()
                .stream()
                .flatMap(group -> Tasks.chunks(group, OFFSETS_PER_COMMIT).stream())
                .toList();
        return Tasks.map(pool, commits, chunk -> isSettled(chunk, topics) ? List.<MirrorCutOffset>of() : chunk).stream()
                .flatMap(List::stream)
                .toList();
    }

    private boolean isSettled(List<MirrorCutOffset> offsets, Map<ByteString, TopicImage> topics) {
        List<OffsetToCommit> commits = offsets.stream()
                .map(offset -> OffsetToCommit.newBuilder()
                        .setTopicId(offset.getTopicId())
                        .setPartition(offset.getPartition())
                        .setOffset(offset.getOffset())
                        .setMetadata(offset.getMetadata())
                        .setMirrorReplacesUpTo(Objects.requireNonNull(topics.get(offset.getTopicId()))
                                .forkOffset(offset.getPartition()))
                        .build())
                .toList();
        try {
            CommitOffsetsResponse response = target.commit(offsets.get(0).getGroupId(), commits);
            return response.getError() == ERROR_CODE_GROUP_NOT_EMPTY
                    || (response.getError() == ERROR_CODE_UNSPECIFIED
                            && response.getPartitionsList().stream()
                                    .allMatch(each -> each.getError() == ERROR_CODE_UNSPECIFIED));
        } catch (TidemarkException unavailable) {
            return false;
        }
    }
}
