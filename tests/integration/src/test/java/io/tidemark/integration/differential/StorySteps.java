// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.Story.Cast;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs a {@link Story}, either at once or with pauses in which timers fire. */
final class StorySteps {
    /**
     * A timed story acts at multiples of this. Its timeouts exceed a multiple by so little that they end between two beats even if
     * each starts when the last has ended.
     */
    private static final int BEAT_MS = Integer.getInteger("differential.beatMs", 4_000);

    /** The requests of a beat must be done by then, or a timer that they started could meet a later beat. */
    private static final int TOLERANCE_MS = BEAT_MS / 10;

    /**
     * The timeouts of KIP-848 members end so much later than those of classic ones. The last such member's removal restarts the
     * timers of the others, so two timers within one tick could have either result.
     */
    private static final int CONSUMER_LATER_MS = beats(0.24);

    private static final int BEATS = 9;
    private static final int ACTIONS = 40;

    /** The settings that both systems need for timed stories. */
    static final Map<String, String> TIMED_SETTINGS = Map.of(
            "group.initial.rebalance.delay.ms",
            String.valueOf(beats(1.11)),
            "group.min.session.timeout.ms",
            "1000",
            "group.consumer.session.timeout.ms",
            String.valueOf(beats(3.11) + CONSUMER_LATER_MS),
            "group.consumer.heartbeat.interval.ms",
            "1000");

    private static final Timeouts LONG = new Timeouts(false, List.of(600_000), List.of(600_000));
    private static final Timeouts SHORT = new Timeouts(
            true, List.of(beats(2.18), beats(3.18), 600_000), List.of(beats(1.11), beats(2.11), beats(5.11)));

    private final Client client;
    private final TopicSteps topics;
    private List<String> subscribed = List.of();
    private int stories;

    /** What the members choose from. */
    record Timeouts(boolean isShort, List<Integer> sessionsMs, List<Integer> rebalancesMs) {
        int anyRebalanceMs(Dice dice, boolean isClassic) {
            return dice.anyOf(rebalancesMs) + (isShort && !isClassic ? CONSUMER_LATER_MS : 0);
        }
    }

    StorySteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    private static int beats(double count) {
        return (int) (count * BEAT_MS);
    }

    void classic(Dice dice) {
        run(dice, Cast.CLASSIC);
    }

    void consumer(Dice dice) {
        run(dice, Cast.CONSUMER);
    }

    void mixed(Dice dice) {
        run(dice, Cast.MIXED);
    }

    private Story open(Dice dice, Cast cast, Timeouts timeouts) {
        if (subscribed.isEmpty()) {
            subscribed =
                    List.of(topics.addAndAwait("g", Story.PARTITIONS, Map.of()), topics.addAndAwait("h", 1, Map.of()));
        }
        return new Story(
                client,
                dice,
                client.names.of(Story.PREFIX + stories++),
                client.tag(cast.name(), cast),
                subscribed,
                timeouts);
    }

    private void run(Dice dice, Cast cast) {
        try (Story story = open(dice, cast, LONG)) {
            for (int i = 0; i < ACTIONS && !story.isOver(); i++) {
                story.act();
            }
        }
    }

    void timed(Dice dice) {
        try (Story story = open(dice, dice.any(Cast.CLASSIC, Cast.CLASSIC, Cast.CONSUMER, Cast.MIXED), SHORT)) {
            long startNs = System.nanoTime();
            for (int beat = 0; beat < BEATS && !story.isOver(); beat++) {
                long beatNs = startNs + TimeUnit.MILLISECONDS.toNanos((long) beat * BEAT_MS);
                while (System.nanoTime() - beatNs < 0) {
                    LockSupport.parkNanos(beatNs - System.nanoTime());
                }
                int onTime = client.transcript.size();
                client.describeNext("beat " + beat);
                story.settle();
                story.keepAlive();
                for (int left = dice.any(0, 1, 2, 4, 6); left > 0 && !story.isOver(); left--) {
                    story.act();
                }
                if (System.nanoTime() - beatNs > TimeUnit.MILLISECONDS.toNanos(TOLERANCE_MS)) {
                    client.transcript.subList(onTime, client.transcript.size()).clear();
                    client.observe(Client.LATE, beat);
                    return;
                }
            }
        }
    }
}
