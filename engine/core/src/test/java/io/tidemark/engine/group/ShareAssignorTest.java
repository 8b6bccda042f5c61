// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.Assignor.Subscriber;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShareAssignorTest {
    private static SortedMap<String, SortedSet<PartitionKey>> assign(
            int members, GroupTopics topics, Map<String, SortedSet<PartitionKey>> previous) {
        SortedMap<String, Subscriber> subscribers = new TreeMap<>();
        for (int i = 0; i < members; i++) {
            SortedSet<String> names = new TreeSet<>(topics.byName().keySet());
            names.add("missing");
            subscribers.put(
                    "m" + i, new Subscriber("m" + i, "", names, previous.getOrDefault("m" + i, new TreeSet<>())));
        }
        return new ShareAssignor().assign(subscribers, topics);
    }

    @Test
    void everyMemberAndEveryPartitionIsInUseEvenlyAndAnAssignmentIsStable() {
        SplittableRandom random = new SplittableRandom(1);
        SortedMap<String, SortedSet<PartitionKey>> targets = new TreeMap<>();
        for (int round = 0; round < 500; round++) {
            int members = random.nextInt(1, 12);
            int partitions = random.nextInt(1, 12);
            GroupTopics topics = new TestTopics().with("a", partitions).build();
            targets = assign(members, topics, targets);

            Map<PartitionKey, Long> readers = targets.values().stream()
                    .flatMap(Set::stream)
                    .collect(Collectors.groupingBy(key -> key, Collectors.counting()));
            assertThat(readers).hasSize(partitions);
            assertThat(Collections.max(readers.values()) - Collections.min(readers.values()))
                    .isLessThanOrEqualTo(1);
            List<Integer> sizes =
                    targets.values().stream().map(Set::size).sorted().toList();
            assertThat(sizes.get(0)).isPositive().isGreaterThanOrEqualTo(sizes.get(members - 1) - 1);
            assertThat(assign(members, topics, targets)).isEqualTo(targets);
        }
    }

    @Test
    void aNewMemberTakesOnlyItsShareAndTheRemaindersOfSeveralTopicsAreSpread() {
        GroupTopics topics =
                new TestTopics().with("a", 4).with("b", 4).with("c", 4).build();
        SortedMap<String, SortedSet<PartitionKey>> three = assign(3, topics, Map.of());
        assertThat(three.values()).allMatch(keys -> keys.size() == 4);
        SortedMap<String, SortedSet<PartitionKey>> four = assign(4, topics, three);
        three.forEach((member, keys) -> assertThat(keys).containsAll(four.get(member)));
    }
}
