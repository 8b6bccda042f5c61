// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the tier changes of a broker's partitions to the controller, one command at a time and at most one a second. A change
 * that a client waits for goes as soon as the previous command has ended. A partition queues at most two changes. Thread-safe.
 */
public final class CommitQueue {
    private static final long INTERVAL_MS = 1_000;
    private static final long TIMEOUT_MS = 5_000;

    /** With all their epochs, these fit in one entry of the metadata log. */
    private static final int CHANGES_MAX = 200;

    private final MetadataClient metadata;
    private final TierBroker broker;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private boolean isSending;
    private boolean isUrgent;
    private long nextMs = Long.MIN_VALUE;

    private record Queued(TierChange change, Consumer<ErrorCode> done) {}

    CommitQueue(TierBroker broker, MetadataClient metadata) {
        this.metadata = metadata;
        this.broker = broker;
    }

    /** Queues a change. Its outcome arrives on any thread, but only the image shows what has been committed. */
    public void submit(TierChange change, boolean urgent, Consumer<ErrorCode> done) {
        synchronized (this) {
            queue.add(new Queued(change, done));
            isUrgent |= urgent;
        }
        sendIfDue();
    }

    /** A client has begun to wait for a change that may still be queued. */
    public void hurry() {
        synchronized (this) {
            isUrgent |= !queue.isEmpty();
        }
        sendIfDue();
    }

    void sendIfDue() {
        List<Queued> sent = takeDue();
        if (sent.isEmpty()) {
            return;
        }
        CommitTier.Builder request =
                CommitTier.newBuilder().setBrokerId(broker.brokerId()).setBrokerEpoch(broker.brokerEpoch());
        sent.forEach(queued -> request.addChanges(queued.change));
        var unused = metadata.submit(new TierCommands.Commit(request.build()), TIMEOUT_MS)
                .whenComplete((answer, failure) -> onAnswer(sent, answer));
    }

    private synchronized List<Queued> takeDue() {
        if (isSending || queue.isEmpty() || (!isUrgent && broker.monotonicMs() < nextMs)) {
            return List.of();
        }
        List<Queued> taken = new ArrayList<>();
        while (!queue.isEmpty() && taken.size() < CHANGES_MAX) {
            taken.add(queue.remove());
        }
        isSending = true;
        isUrgent = !queue.isEmpty();
        nextMs = broker.monotonicMs() + INTERVAL_MS;
        return taken;
    }

    private void onAnswer(List<Queued> sent, @Nullable CommandAnswer answer) {
        synchronized (this) {
            isSending = false;
        }
        for (int i = 0; i < sent.size(); i++) {
            sent.get(i).done.accept(outcome(answer, i));
        }
        sendIfDue();
    }

    private static ErrorCode outcome(@Nullable CommandAnswer answer, int index) {
        if (answer == null) {
            return ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE;
        }
        return index < answer.partitions().size()
                ? answer.partitions().get(index).error()
                : answer.error();
    }
}
