// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.chaos.workload.HistoryRecorder.Invocation;
import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.RecordValues;
import io.tidemark.simulator.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A client that writes a few values at a time and waits for their outcomes. After an unknown outcome, and sometimes during
 * an operation, it crashes and restarts as a new process with a new producer.
 */
final class WritingClient implements Runnable {
    private static final long CRASH_MEAN_MS = 30_000;

    private final ClientContext context;
    private final Generator generator;
    private final long pauseMeanMs;
    private int process;
    private RecordClients.Writer producer;

    WritingClient(ClientContext context, Generator generator, long pauseMeanMs) {
        this.context = context;
        this.generator = generator;
        this.pauseMeanMs = pauseMeanMs;
        this.process = context.nextProcess().getAndIncrement();
        this.producer = RecordClients.of(context.plan()).writer();
    }

    @Override
    public void run() {
        long lastNanos = System.nanoTime();
        while (!context.isStopping()) {
            long nowNanos = System.nanoTime();
            long elapsedMs = (nowNanos - lastNanos) / 1_000_000;
            boolean dies = generator.isTimeToCrash(elapsedMs, CRASH_MEAN_MS);
            lastNanos = nowNanos;
            if (send(generator.sends(elapsedMs), generator.largeValues(elapsedMs), dies) == Outcome.INFO) {
                comeBackAsAnother();
            }
            context.pause(generator.pauseNanos(pauseMeanMs));
        }
        context.abandoned().add(producer);
    }

    private Outcome send(List<Step.Sent> asked, int largeValues, boolean dies) {
        Invocation invocation = context.recorder().invoke(process, Function.SEND, List.copyOf(asked));
        List<CompletableFuture<Long>> futures = new ArrayList<>();
        for (Step.Sent send : asked) {
            byte[] value =
                    futures.size() < largeValues ? RecordValues.large(send.value()) : RecordValues.small(send.value());
            futures.add(producer.send(send.partition(), value));
        }
        if (dies) {
            context.recorder().complete(invocation, Outcome.INFO, List.copyOf(asked), "client died");
            return Outcome.INFO;
        }
        List<Step> told = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            told.add(outcome(asked.get(i), futures.get(i)));
        }
        Outcome outcome = whole(told);
        context.recorder().complete(invocation, outcome, told, "");
        return outcome;
    }

    private Step.Sent outcome(Step.Sent asked, CompletableFuture<Long> future) {
        try {
            long offset = future.get();
            context.progress().onAcknowledged(asked.partition(), offset);
            return new Step.Sent(asked.partition(), asked.value(), offset, Outcome.OK);
        } catch (ExecutionException e) {
            return new Step.Sent(asked.partition(), asked.value(), -1, producer.outcomeOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** An operation has certainly succeeded, or certainly failed, only if each of its values has. */
    private static Outcome whole(List<Step> told) {
        boolean isOk = told.stream().allMatch(step -> ((Step.Sent) step).outcome() == Outcome.OK);
        boolean isFail = told.stream().allMatch(step -> ((Step.Sent) step).outcome() == Outcome.FAIL);
        return isOk ? Outcome.OK : isFail ? Outcome.FAIL : Outcome.INFO;
    }

    private void comeBackAsAnother() {
        context.abandoned().add(producer);
        process = context.nextProcess().getAndIncrement();
        producer = RecordClients.of(context.plan()).writer();
    }
}
