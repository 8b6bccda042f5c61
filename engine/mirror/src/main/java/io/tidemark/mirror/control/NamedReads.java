// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;

import io.tidemark.client.TidemarkException;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.TopicSync;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads what a source offers only by topic name. A topic can be deleted or replaced after it was listed. Calls block. */
final class NamedReads {
    private final MirrorSource source;
    private volatile @Nullable Map<String, UUID> listed;

    /** For topics that were listed before this call. Thread-safe. */
    NamedReads(MirrorSource source) {
        this.source = source;
    }

    /** Empty if the topic is gone. The next listing shows that, so the other topics need not wait. */
    Optional<Map<String, String>> configs(SourceTopic topic) {
        return unlessGone(() -> source.configs(topic.name()), () -> isGone(topic));
    }

    /** If the topic is gone, the step starts again with a new listing. */
    List<Long> endOffsets(SourceTopic topic) {
        return unlessGone(() -> source.endOffsets(topic), () -> isGone(topic)).orElseThrow(NamedReads::changed);
    }

    /** Fails unless the names still have their ids, so that what was read meanwhile belongs to these topics. */
    static void requireUnchanged(MirrorSource source, List<TopicSync.Pair> followed) {
        Map<String, UUID> ids = idsOf(source);
        if (!followed.stream().allMatch(pair -> has(ids, pair.source()))) {
            throw changed();
        }
    }

    /** Makes a step or a command start again, without an error in the link's report. */
    static LinkException changed() {
        return new LinkException(ERROR_CODE_INVALID_UPDATE_VERSION, "the source's topics have changed");
    }

    /** Empty if the requests fail, and a new listing then shows that one of their topics is gone. */
    static <T> Optional<T> unlessGone(Supplier<T> requests, BooleanSupplier isGone) {
        try {
            return Optional.of(requests.get());
        } catch (SourceException | TidemarkException failure) {
            try {
                if (isGone.getAsBoolean()) {
                    return Optional.empty();
                }
            } catch (SourceException | TidemarkException unlisted) {
                failure.addSuppressed(unlisted);
            }
            throw failure;
        }
    }

    /** Ids are never reused, so one listing explains the failures of all topics that it lacks. */
    private boolean isGone(SourceTopic topic) {
        Map<String, UUID> known = listed;
        if (known == null || has(known, topic)) {
            known = idsOf(source);
            listed = known;
        }
        return !has(known, topic);
    }

    private static Map<String, UUID> idsOf(MirrorSource source) {
        return source.topics().stream().collect(Collectors.toMap(SourceTopic::name, SourceTopic::topicId));
    }

    private static boolean has(Map<String, UUID> ids, SourceTopic topic) {
        return topic.topicId().equals(ids.get(topic.name()));
    }
}
