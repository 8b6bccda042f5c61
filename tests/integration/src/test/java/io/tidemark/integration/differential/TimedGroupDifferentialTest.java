// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares what the timers of groups do. It has brokers of its own, which have an initial delay and allow short timeouts. */
@Tag("full")
@Timeout(value = 12, unit = TimeUnit.HOURS)
class TimedGroupDifferentialTest {
    private static final int SEQUENCES = Integer.getInteger("differential.sequences", 40);
    private static final int STORIES = Integer.getInteger("differential.stories", 160);

    @Test
    void membersThatPauseAreTreatedAsInKafka(@TempDir Path directory) throws Exception {
        int firstSeed = (int) (Long.getLong("differential.seed", System.currentTimeMillis()) % 1_000_000_000);
        List<List<Step>> sequences = IntStream.range(0, SEQUENCES)
                .mapToObj(sequence -> IntStream.iterate(sequence, story -> story < STORIES, story -> story + SEQUENCES)
                        .mapToObj(story -> new Step(Step.Kind.TIMED_STORY, firstSeed + story))
                        .toList())
                .toList();
        try (Pair pair = new Pair(
                directory,
                StorySteps.TIMED_SETTINGS,
                List.of(
                        "group.consumer.min.session.timeout.ms=1000",
                        "group.consumer.min.heartbeat.interval.ms=1000"))) {
            List<Difference.Result> results = pair.compareAll(sequences);
            int late = results.stream().mapToInt(Difference.Result::lateSteps).sum();
            System.out.println("Compared "
                    + results.stream().mapToLong(Difference.Result::requests).sum() + " requests in " + STORIES
                    + " stories from seed " + firstSeed + "; " + late + " ended early because they were late");
            List<String> found = results.stream()
                    .flatMap(result -> result.unlisted().stream().map(result::report))
                    .toList();
            found.forEach(System.out::println);
            assertThat(found).isEmpty();
            assertThat(late).as("stories that the machine was too busy for").isLessThanOrEqualTo(STORIES / 2);
            assertThat(pair.faults()).isEmpty();
        }
    }
}
