// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.TopicStatusOrBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The topics whose records a topic has. Its origins name only the direct source, and a switchover replaces them. */
public final class TopicAncestors {
    private static final int ANCESTORS_MAX = 16;
    private static final int ID_BYTES = 16;

    private TopicAncestors() {}

    /** Their ids, with the most distant first. */
    public static List<ByteString> of(TopicStatusOrBuilder status) {
        return Stream.concat(
                        status.getAncestorIdsList().stream(),
                        status.getOriginsList().stream().map(TopicOrigin::getTopicId))
                .filter(id -> !id.isEmpty())
                .toList();
    }

    /** With the topic itself. Two topics may share records if they have one of these in common. */
    public static Set<ByteString> lineage(ByteString topicId, TopicStatus status) {
        return Stream.concat(Stream.of(topicId), of(status).stream()).collect(Collectors.toSet());
    }

    /** Those of the ids that a topic lacks, and has room for. */
    public static List<ByteString> missing(
            ByteString topicId, TopicStatusOrBuilder status, Collection<ByteString> ids) {
        List<ByteString> known = of(status);
        return ids.stream()
                .filter(id -> id.size() == ID_BYTES && !id.equals(topicId) && !known.contains(id))
                .distinct()
                .limit(Math.max(0, ANCESTORS_MAX - status.getAncestorIdsCount()))
                .toList();
    }
}
