// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;

import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.TopicSync;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads what a source offers only by topic name. A topic can be deleted or replaced after it was listed. Calls block. */
final class NamedReads {
    private NamedReads() {}

    /** Empty if the topic is gone. The next listing shows that, so the other topics need not wait. */
    static Optional<Map<String, String>> configs(MirrorSource source, SourceTopic topic) {
        return read(source, topic, () -> source.configs(topic.name()));
    }

    /** If the topic is gone, the step starts again with a new listing. */
    static List<Long> endOffsets(MirrorSource source, SourceTopic topic) {
        return read(source, topic, () -> source.endOffsets(topic)).orElseThrow(NamedReads::changed);
    }

    /** Fails unless the names still have their ids, so that what was read meanwhile belongs to these topics. */
    static void requireUnchanged(MirrorSource source, List<TopicSync.Pair> followed) {
        if (!areListed(source, followed.stream().map(TopicSync.Pair::source).toList())) {
            throw changed();
        }
    }

    /** Makes a step or a command start again, without an error in the link's report. */
    static LinkException changed() {
        return new LinkException(ERROR_CODE_INVALID_UPDATE_VERSION, "the source's topics have changed");
    }

    private static <T> Optional<T> read(MirrorSource source, SourceTopic topic, Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (SourceException failure) {
            try {
                if (!areListed(source, List.of(topic))) {
                    return Optional.empty();
                }
            } catch (SourceException unlisted) {
                failure.addSuppressed(unlisted);
            }
            throw failure;
        }
    }

    private static boolean areListed(MirrorSource source, List<SourceTopic> topics) {
        Map<String, UUID> ids =
                source.topics().stream().collect(Collectors.toMap(SourceTopic::name, SourceTopic::topicId));
        return topics.stream().allMatch(topic -> topic.topicId().equals(ids.get(topic.name())));
    }
}
