// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.restore.SourceModel.Log;
import io.tidemark.backup.restore.SourceModel.Topic;
import io.tidemark.backup.restore.SourceModel.View;
import io.tidemark.backup.restore.plan.RestoreOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("scaled")
class RestorePropertyTest {
    private static final int STEPS = 60;

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("tidemark.full") ? 150 : 4);
    }

    static IntStream repairSeeds() {
        return IntStream.range(0, Boolean.getBoolean("tidemark.full") ? 30 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRestoreToARandomTimeEqualsTheModelAtThatTime(int seed) {
        Random random = new Random(seed * 7919L);
        SourceModel source = new SourceModel(seed);
        SortedMap<Long, Map<String, View>> states = history(source, random);

        List<Long> times = new ArrayList<>(states.keySet());
        Collections.shuffle(times, random);
        for (long timeMs : times.subList(0, 12)) {
            TargetModel target = new TargetModel();
            Restore.prepare(
                            source.repository(),
                            target,
                            RestoreOptions.defaults().withTime(timeMs))
                    .run();
            SourceModel.assertRestored(
                    target,
                    Objects.requireNonNull(states.get(timeMs)),
                    readers(source, states, timeMs),
                    "seed " + seed + " at " + timeMs);
        }
    }

    @ParameterizedTest
    @MethodSource("repairSeeds")
    @Tag("ci")
    void afterALostPackIsRepairedARestoreIsRefusedOrEqualsTheModel(int seed) {
        Random random = new Random(seed * 7919L);
        SourceModel source = new SourceModel(seed);
        SortedMap<Long, Map<String, View>> states = history(source, random);
        List<String> packs = Stored.keys(source.store, Layout.PACKS);
        source.store.delete(packs.get(random.nextInt(packs.size())));

        assertThat(Repair.run(source.store, null).problems()).isEmpty();
        states.put(source.backUp(), source.views());
        Prune.run(source.repository(), 0, Duration.ZERO);

        assertThat(Stored.verify(source.store)).matches(Verification::isIntact);
        Repository repository = source.repository();
        states.forEach((timeMs, views) -> {
            TargetModel target = new TargetModel();
            Restore restore = Restore.prepare(
                    repository, target, RestoreOptions.defaults().withTime(timeMs));
            if (restore.plan().problems().isEmpty() || timeMs.equals(states.lastKey())) {
                restore.run();
                SourceModel.assertRestored(
                        target, views, readers(source, states, timeMs), "seed " + seed + " at " + timeMs);
            }
        });
    }

    private static List<Map<String, View>> readers(
            SourceModel source, SortedMap<Long, Map<String, View>> states, long timeMs) {
        return Stream.concat(states.tailMap(timeMs + 1).values().stream(), source.formerReaders.stream())
                .toList();
    }

    /** Makes random changes and backups, and returns the state after each change. */
    private static SortedMap<Long, Map<String, View>> history(SourceModel source, Random random) {
        List<Topic> topics = new ArrayList<>(List.of(source.create("a", 2), source.create("b", 1)));
        SortedMap<Long, Map<String, View>> states = new TreeMap<>();
        states.put(source.backUp(), source.views());
        for (int step = 0; step < STEPS; step++) {
            Topic topic = topics.get(random.nextInt(topics.size()));
            int partition = random.nextInt(topic.logs.size());
            int choice = random.nextInt(12);
            long timeMs;
            if (choice < 8) {
                timeMs = topic.write(
                        partition,
                        random.longs(1 + random.nextInt(4), 0, 4_000_000_000_000L)
                                .toArray());
            } else if (choice < 11) {
                timeMs = topic.commit(
                        "g" + random.nextInt(2), partition, random.nextLong(-1, topic.logs.get(partition).end + 2));
            } else {
                // Changes without an arrival time count from the backup cycle that sees them.
                source.backUp();
                restructure(source, topics, topic, random);
                timeMs = source.backUp();
            }
            states.put(timeMs, source.views());
        }
        source.backUp();
        return states;
    }

    private static void restructure(SourceModel source, List<Topic> topics, Topic topic, Random random) {
        Log log = topic.logs.get(0);
        switch (random.nextInt(6)) {
            case 0 -> log.start = random.nextLong(log.start, log.end + 1);
            case 1 -> topic.logs.add(new Log());
            case 2 -> topic.configs.put("retention.ms", String.valueOf(random.nextInt(1_000)));
            case 3 -> topic.name += "x";
            case 4 -> topic.truncate();
            default -> {
                topic.delete();
                topics.set(topics.indexOf(topic), source.create(topic.name, 1 + random.nextInt(2)));
            }
        }
    }
}
