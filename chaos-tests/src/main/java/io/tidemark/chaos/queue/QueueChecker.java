// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.queue;

import io.tidemark.chaos.queue.Delivery.Job;
import io.tidemark.chaos.queue.Delivery.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the history of a queue that has drained, from what its members have seen. */
final class QueueChecker {
    private static final int EXAMPLES_MAX = 10;

    private final Map<Anomaly, List<String>> found = new EnumMap<>(Anomaly.class);

    /** For each leader, the latest time at which it certainly had no successor. */
    private final Map<Leader, Long> unfencedNanos = new HashMap<>();

    enum Anomaly {
        /** An acknowledged job was neither accepted nor written to the dead-letter topic. */
        LOST,
        /** A leader without a successor delivered a job whose accept had been confirmed. */
        DELIVERED_AFTER_ACCEPT,
        /** One leader had a job locked for two members at once. */
        HELD_BY_TWO
    }

    private record Leader(int partition, int epoch) {
        static Leader of(Delivery delivery) {
            return new Leader(delivery.job().partition(), delivery.leaderEpoch());
        }
    }

    private QueueChecker() {}

    /** Returns some examples of each anomaly that occurred. */
    static Map<Anomaly, List<String>> check(Collection<Job> written, List<Delivery> deliveries, Set<Job> deadLetters) {
        QueueChecker checker = new QueueChecker();
        // A successor would have fenced the write of a confirmed accept, so none existed when the job was fetched.
        deliveries.stream()
                .filter(each -> each.outcome() == Outcome.ACCEPTED && each.leaderEpoch() != Delivery.UNKNOWN_EPOCH)
                .forEach(each -> checker.unfencedNanos.merge(Leader.of(each), each.askedNanos(), Math::max));
        Map<Job, List<Delivery>> byJob = deliveries.stream().collect(Collectors.groupingBy(Delivery::job));
        for (Job job : written) {
            List<Delivery> story = byJob.getOrDefault(job, List.of());
            if (!deadLetters.contains(job) && story.stream().allMatch(each -> each.outcome() == Outcome.NOT_ACCEPTED)) {
                checker.report(Anomaly.LOST, job + " with " + story);
            }
        }
        byJob.values()
                .forEach(story -> story.forEach(first -> story.stream()
                        .filter(second -> !second.equals(first))
                        .forEach(second -> checker.compare(first, second))));
        return checker.found;
    }

    private void compare(Delivery first, Delivery second) {
        if (first.outcome() == Outcome.ACCEPTED
                && first.endNanos() < second.askedNanos()
                && (second.outcome() == Outcome.ACCEPTED
                        || first.endNanos() < unfencedNanos.getOrDefault(Leader.of(second), Long.MIN_VALUE))) {
            report(Anomaly.DELIVERED_AFTER_ACCEPT, second + " after " + first);
        }
        if (first.leaderEpoch() == second.leaderEpoch()
                && first.receivedNanos() <= second.receivedNanos()
                && second.receivedNanos() < Math.min(first.heldUntilNanos(), second.heldUntilNanos())) {
            report(Anomaly.HELD_BY_TWO, second + " during " + first);
        }
    }

    private void report(Anomaly anomaly, String example) {
        List<String> examples = found.computeIfAbsent(anomaly, none -> new ArrayList<>());
        if (examples.size() < EXAMPLES_MAX) {
            examples.add(example);
        }
    }
}
