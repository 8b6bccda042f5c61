// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts the fields that describe a member. */
final class MemberFields {
    private MemberFields() {}

    static KafkaGroupRequest.Identity identity(String memberId, @Nullable String instanceId, int epoch) {
        return new KafkaGroupRequest.Identity(memberId, Objects.requireNonNullElse(instanceId, ""), epoch);
    }

    static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    /** The caller's address as Kafka prints it: {@code /10.0.0.1}. */
    static String clientHost(RequestContext context) {
        int colon = context.peer().lastIndexOf(':');
        String host = colon < 0 ? context.peer() : context.peer().substring(0, colon);
        return host.startsWith("/") ? host : "/" + host;
    }

    static Map<UUID, List<Integer>> byTopic(Collection<PartitionKey> partitions) {
        Map<UUID, List<Integer>> topics = new LinkedHashMap<>();
        partitions.forEach(key -> topics.computeIfAbsent(key.topicId(), absent -> new ArrayList<>())
                .add(key.partition()));
        return topics;
    }
}
