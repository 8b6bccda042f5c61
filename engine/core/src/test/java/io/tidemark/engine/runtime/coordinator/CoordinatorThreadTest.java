// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CoordinatorThreadTest {
    private final VirtualTime time = new VirtualTime();
    private final CoordinatorThread thread = new CoordinatorThread(time, () -> time.nowMs);
    private final List<Long> ticks = new ArrayList<>();

    private record Task(long atMs, Runnable action) {}

    /** Runs the tasks on the test's thread. */
    private static final class VirtualTime extends ScheduledThreadPoolExecutor {
        final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atMs));
        long nowMs;

        VirtualTime() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
            tasks.add(new Task(nowMs + unit.toMillis(delay), action));
            return super.schedule(() -> {}, 1, TimeUnit.DAYS);
        }

        void passTo(long endMs) {
            while (!tasks.isEmpty() && tasks.element().atMs() <= endMs) {
                Task task = tasks.remove();
                nowMs = task.atMs();
                task.action().run();
            }
            nowMs = endMs;
        }
    }

    @AfterEach
    void stop() {
        time.shutdownNow();
    }

    private void startWithDeadline(long dueMs) {
        thread.start(() -> {
            ticks.add(time.nowMs);
            return time.nowMs < dueMs ? dueMs : Long.MAX_VALUE;
        });
    }

    @Test
    void anIdleThreadSleepsUntilItsDeadlineButAtMostASecond() {
        startWithDeadline(1_234);
        time.passTo(4_000);
        assertThat(ticks).containsExactly(50L, 1_050L, 1_234L, 2_234L, 3_234L);
    }

    @Test
    void actionsShareTheTickThatFollowsThem() {
        startWithDeadline(Long.MAX_VALUE);
        for (long atMs = 510; atMs < 540; atMs++) {
            time.passTo(atMs);
            thread.execute(() -> {});
        }
        time.passTo(1_000);
        assertThat(ticks).containsExactly(50L, 550L);
    }

    @Test
    void aFailedTickIsRepeatedSoon() {
        thread.start(() -> {
            ticks.add(time.nowMs);
            if (ticks.size() == 1) {
                throw new IllegalStateException("expected by the test");
            }
            return Long.MAX_VALUE;
        });
        time.passTo(1_000);
        assertThat(ticks).containsExactly(50L, 100L);
    }

    @Test
    void noTimerThatAnActionStartsIsLaterThanOneInterval() {
        TreeSet<Long> timers = new TreeSet<>();
        List<Long> delays = new ArrayList<>();
        thread.start(() -> {
            while (!timers.isEmpty() && timers.first() <= time.nowMs) {
                delays.add(time.nowMs - timers.pollFirst());
            }
            return timers.isEmpty() ? Long.MAX_VALUE : timers.first();
        });
        Random random = new Random(1);
        for (int action = 0; action < 2_000; action++) {
            time.passTo(time.nowMs + random.nextInt(1 << random.nextInt(12)));
            int timeoutMs = random.nextInt(1 << random.nextInt(13));
            thread.later(random.nextInt(3) * 70L, () -> timers.add(time.nowMs + timeoutMs));
        }
        time.passTo(time.nowMs + 5_000);
        assertThat(timers).isEmpty();
        assertThat(delays).isNotEmpty().allMatch(delayMs -> delayMs <= CoordinatorThread.TICK_MS);
    }
}
