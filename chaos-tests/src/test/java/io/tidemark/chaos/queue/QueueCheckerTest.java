// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.queue;

import static io.tidemark.chaos.queue.Delivery.Outcome.ACCEPTED;
import static io.tidemark.chaos.queue.Delivery.Outcome.MAYBE_ACCEPTED;
import static io.tidemark.chaos.queue.Delivery.Outcome.NOT_ACCEPTED;
import static io.tidemark.chaos.queue.QueueChecker.Anomaly.DELIVERED_AFTER_ACCEPT;
import static io.tidemark.chaos.queue.QueueChecker.Anomaly.HELD_BY_TWO;
import static io.tidemark.chaos.queue.QueueChecker.Anomaly.LOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.queue.Delivery.Job;
import io.tidemark.chaos.queue.Delivery.Outcome;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QueueCheckerTest {
    private static final Job JOB = new Job(0, 7);
    private static final Job OTHER = new Job(0, 8);

    /** Received one tick after the request, held for five, and answered after one more. */
    private static Delivery delivery(Job job, int leaderEpoch, long askedNanos, Outcome outcome) {
        return new Delivery(
                "wire", job, leaderEpoch, askedNanos, askedNanos + 1, askedNanos + 6, outcome, askedNanos + 7);
    }

    private static Set<QueueChecker.Anomaly> check(Delivery... deliveries) {
        return QueueChecker.check(List.of(JOB), List.of(deliveries), Set.of()).keySet();
    }

    @Test
    void aJobIsLostWithoutAnAcceptOrADeadLetter() {
        assertThat(check()).containsExactly(LOST);
        assertThat(check(delivery(JOB, 0, 0, NOT_ACCEPTED), delivery(OTHER, 0, 0, ACCEPTED)))
                .containsExactly(LOST);
        assertThat(check(delivery(JOB, 0, 0, MAYBE_ACCEPTED))).isEmpty();
        assertThat(QueueChecker.check(List.of(JOB), List.of(), Set.of(JOB))).isEmpty();
    }

    @Test
    void onlyADeposedLeaderMayDeliverAnAcceptedJob() {
        Delivery accept = delivery(JOB, 1, 10, ACCEPTED);

        assertThat(check(accept, delivery(JOB, 2, 20, ACCEPTED))).containsExactly(DELIVERED_AFTER_ACCEPT);
        assertThat(check(accept, delivery(JOB, Delivery.UNKNOWN_EPOCH, 20, ACCEPTED)))
                .containsExactly(DELIVERED_AFTER_ACCEPT);
        assertThat(check(accept, delivery(JOB, 2, 20, NOT_ACCEPTED), delivery(OTHER, 2, 30, ACCEPTED)))
                .containsExactly(DELIVERED_AFTER_ACCEPT);
        assertThat(check(accept, delivery(JOB, 0, 20, MAYBE_ACCEPTED), delivery(OTHER, 0, 0, ACCEPTED)))
                .isEmpty();
        assertThat(check(delivery(JOB, 1, 10, MAYBE_ACCEPTED), delivery(JOB, 2, 20, ACCEPTED)))
                .isEmpty();
    }

    @Test
    void twoLocksMayOverlapOnlyAcrossLeaders() {
        Delivery first = delivery(JOB, 0, 0, NOT_ACCEPTED);

        assertThat(check(first, delivery(JOB, 0, 3, ACCEPTED))).containsExactly(HELD_BY_TWO);
        assertThat(check(first, delivery(JOB, 1, 3, ACCEPTED))).isEmpty();
        assertThat(check(first, delivery(JOB, 0, 5, ACCEPTED))).isEmpty();
    }
}
