// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A thread that is never woken would sleep for longer than a test may take. */
@Timeout(60)
class CombiningThreadTest {
    private static final long FAR_MS = 3_600_000;

    private Clock clock = Clock.system();
    private final List<String> faults = new ArrayList<>();
    private final ManualRounds rounds = new ManualRounds();
    private final LinkedBlockingQueue<Runnable> helps = new LinkedBlockingQueue<>();

    private CombiningThread thread = started(task -> false);

    private CombiningThread started(Helpers helpers) {
        CombiningThread made =
                new CombiningThread("rounds", rounds, helpers, clock, (reason, cause) -> faults.add(reason));
        made.start();
        return made;
    }

    @AfterEach
    void stop() throws InterruptedException {
        thread.stop();
    }

    private void restart(Helpers helpers) throws InterruptedException {
        thread.stop();
        thread = started(helpers);
    }

    private void bring(Runnable work) {
        rounds.waiting.add(work);
        thread.wake();
    }

    /** Wakes until the thread sleeps and a helper is asked. */
    private Runnable awaitHelp() throws InterruptedException {
        Runnable help = null;
        while (help == null) {
            thread.wake();
            help = helps.poll(1, TimeUnit.MILLISECONDS);
        }
        return help;
    }

    @Test
    void itsOwnThreadWorksWhereNobodyHelps() throws InterruptedException {
        LinkedBlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
        bring(() -> workers.add(Thread.currentThread()));
        assertThat(workers.take().getName()).isEqualTo("rounds");
    }

    @Test
    void whoBringsSomethingWhileItSleepsDoesIt() throws InterruptedException {
        restart(helps::add);
        Runnable help = awaitHelp();
        List<Thread> workers = new ArrayList<>();
        rounds.waiting.add(() -> workers.add(Thread.currentThread()));
        help.run();
        assertThat(workers).containsExactly(Thread.currentThread());
    }

    @Test
    void itsOwnThreadDoesWhatAHelperLeaves() throws InterruptedException {
        restart(helps::add);
        Runnable help = awaitHelp();
        LinkedBlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
        for (int i = 0; i <= ManualRounds.MOST; i++) {
            rounds.waiting.add(() -> workers.add(Thread.currentThread()));
        }
        help.run();
        for (int i = 0; i < ManualRounds.MOST; i++) {
            assertThat(workers.take()).isEqualTo(Thread.currentThread());
        }
        assertThat(workers.take().getName()).isEqualTo("rounds");
    }

    @Test
    void aNetworkThreadLeavesTheBacklogAfterOneSlowIteration() throws InterruptedException {
        ManualClock manual = new ManualClock();
        manual.advance(clock.monotonicMs());
        clock = manual;
        restart(helps::add);
        Runnable help = awaitHelp();
        LinkedBlockingQueue<Thread> workers = new LinkedBlockingQueue<>();
        int inputs = 10 * ManualRounds.MOST;
        for (int i = 0; i < inputs; i++) {
            rounds.waiting.add(() -> {
                manual.advance(Rounds.ROUND_MS);
                workers.add(Thread.currentThread());
            });
        }

        for (int i = 0; i < inputs; i++) {
            help.run();
        }

        int runHere = 0;
        for (int i = 0; i < inputs; i++) {
            runHere += workers.take().equals(Thread.currentThread()) ? 1 : 0;
        }
        assertThat(runHere).isLessThanOrEqualTo(ManualRounds.MOST);
    }

    @Test
    void itWakesForATickThatAHelperMovedAhead() throws InterruptedException {
        restart(helps::add);
        Runnable help = awaitHelp();
        CountDownLatch ticked = new CountDownLatch(1);
        rounds.waiting.add(() -> rounds.tickAt(clock.monotonicMs() + 20, ticked::countDown));
        help.run();
        ticked.await();
    }

    @Test
    void combiningThreadsLoseNoTaskAndNeverRunConcurrently() throws InterruptedException {
        ThreadLocal<Boolean> isHelper = ThreadLocal.withInitial(() -> false);
        restart(task -> {
            if (isHelper.get()) {
                task.run();
            }
            return isHelper.get();
        });
        int each = 20_000;
        int bringers = 4;
        CountDownLatch left = new CountDownLatch(each * bringers);
        AtomicInteger working = new AtomicInteger();
        AtomicInteger collisions = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < bringers; i++) {
            boolean helps = i % 2 == 0;
            Thread bringer = new Thread(() -> {
                isHelper.set(helps);
                for (int n = 0; n < each; n++) {
                    bring(() -> {
                        collisions.addAndGet(working.getAndIncrement());
                        working.decrementAndGet();
                        left.countDown();
                    });
                }
            });
            threads.add(bringer);
            bringer.start();
        }
        for (Thread bringer : threads) {
            bringer.join();
        }
        left.await();
        assertThat(collisions).hasValue(0);
    }

    @Test
    void nobodyGoesOnAfterAFaultOfAHelper() throws InterruptedException {
        restart(helps::add);
        Runnable help = awaitHelp();
        rounds.waiting.add(() -> {
            throw new IllegalStateException("half done");
        });
        assertThatThrownBy(help::run).hasMessage("half done");
        assertThat(faults).containsExactly("rounds died");
        List<String> after = new ArrayList<>();
        rounds.waiting.add(() -> after.add("went on"));
        help.run();
        thread.stop();
        assertThat(after).isEmpty();
    }

    @Test
    void stoppingWaitsForWhoHelps() throws InterruptedException {
        restart(helps::add);
        Runnable help = awaitHelp();
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        List<String> order = new ArrayList<>();
        rounds.waiting.add(() -> {
            begun.countDown();
            try {
                mayEnd.await();
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
            order.add("helped");
        });
        Thread helper = new Thread(help);
        helper.start();
        begun.await();
        Thread stopper = new Thread(() -> {
            try {
                thread.stop();
                order.add("stopped");
            } catch (InterruptedException interrupted) {
                throw new IllegalStateException(interrupted);
            }
        });
        stopper.start();
        mayEnd.countDown();
        stopper.join();
        helper.join();
        assertThat(order).containsExactly("helped", "stopped");
    }

    /** Does what is waiting, some at a time, and one tick. */
    private final class ManualRounds implements Rounds {
        static final int MOST = 8;

        private final ConcurrentLinkedQueue<Runnable> waiting = new ConcurrentLinkedQueue<>();
        private long tickMs = clock.monotonicMs() + FAR_MS;
        private Runnable tick = () -> {};

        void tickAt(long dueMs, Runnable action) {
            tickMs = dueMs;
            tick = action;
        }

        @Override
        public boolean runOnce() {
            boolean worked = false;
            for (int i = 0; i < MOST && !waiting.isEmpty(); i++) {
                waiting.remove().run();
                worked = true;
            }
            if (clock.monotonicMs() >= tickMs) {
                tickMs = clock.monotonicMs() + FAR_MS;
                tick.run();
            }
            return worked;
        }

        @Override
        public boolean isIdle() {
            return waiting.isEmpty();
        }

        @Override
        public long nextTickMs() {
            return tickMs;
        }
    }
}
