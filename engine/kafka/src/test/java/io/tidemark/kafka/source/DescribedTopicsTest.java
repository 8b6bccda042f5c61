// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.SourceException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

class DescribedTopicsTest {
    private final SourceException unknown = new SourceException("", new UnknownTopicOrPartitionException());
    private final Set<String> topics = new HashSet<>(Set.of("b", "scratch", "a"));

    @Test
    void aTopicThatIsDeletedAfterTheListingIsLeftOut() {
        assertThat(read(name -> {
                    topics.remove(name);
                    throw unknown;
                }))
                .map(TopicDescription::name)
                .containsExactly("a", "b");
    }

    @Test
    void aTopicThatIsCreatedAgainIsDescribed() {
        Set<String> asked = new HashSet<>();

        assertThat(read(name -> {
                    if (asked.add(name)) {
                        throw unknown;
                    }
                }))
                .map(TopicDescription::name)
                .containsExactly("a", "b", "scratch");
    }

    @Test
    void aTopicThatStaysListedIsNeverTakenForDeleted() {
        assertThatThrownBy(() -> read(name -> {
                    throw unknown;
                }))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("topic scratch");
    }

    @Test
    void anotherFailureIsReportedAtOnce() {
        assertThatThrownBy(() -> read(name -> {
                    topics.remove(name);
                    throw new SourceException("", new TimeoutException());
                }))
                .hasCauseInstanceOf(TimeoutException.class);
    }

    private Collection<TopicDescription> read(Consumer<String> onScratch) {
        return DescribedTopics.read(() -> Set.copyOf(topics), names -> names.stream()
                .collect(Collectors.toMap(name -> name, name -> described(name, onScratch))));
    }

    private static Supplier<TopicDescription> described(String name, Consumer<String> onScratch) {
        return () -> {
            if (name.equals("scratch")) {
                onScratch.accept(name);
            }
            return new TopicDescription(name, false, List.of());
        };
    }
}
