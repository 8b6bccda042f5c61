// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.ReadOptions;
import io.tidemark.engine.runtime.ReadReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.ServedRead;
import io.tidemark.engine.runtime.tier.TierRead;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One consumer fetch. A pass reads the partitions in order, each with the bytes that are left. The log returns a view of its
 * files, and the fetch takes budget for exactly that size before it copies or pins anything.
 *
 * <ul>
 *   <li>Without budget, a fetch that has records responds with those. One that has none queues, then makes another pass.
 *   <li>With less than {@code min_bytes}, it drops what it has read and parks on every partition. It counts the bytes that
 *       arrive, and makes another pass when they are enough or the wait is over.
 *   <li>If any record is enough, the read that ends the wait is the response, without another pass.
 *   <li>A caller that is still over its quota after its delay gets offsets and errors, but no records.
 * </ul>
 *
 * <p>Shards, the listener and a decoding thread call it; its monitor guards all state, that of its reads included.
 */
final class FetchCall {
    private static final Logger LOG = LoggerFactory.getLogger(FetchCall.class);

    private final RequestContext context;
    private final FetchRequest request;
    private final DataPath path;
    private final Responder<LentResponse<FetchResponse>> out;
    private final List<PartitionRead> reads = new ArrayList<>();
    private final ReadOrder order = new ReadOrder(reads);
    private final Set<Attempt> attempts = new LinkedHashSet<>();
    private final MemoryPool.Lease lease;
    private final FetchSizes sizes;
    private final long startNs = System.nanoTime();

    private Phase phase = Phase.READING;

    /** Null unless the response has lent batches. */
    private @Nullable LentResponse<FetchResponse> lent;

    private boolean mayPark;
    private boolean overQuota;
    private boolean mayAwaitTier;
    private int waitMs;
    /** Set by the shard that receives the first read. */
    private volatile long deadlineMs = Long.MIN_VALUE;

    private int next;
    private int passBytes;
    private long foundBytes;

    /** What this pass has read and replaced with placeholders. It counts towards the size of the pass and the quota. */
    private long hiddenBytes;

    private enum Phase {
        READING,
        PARKED,
        QUEUED,
        RESPONDING,
        CLOSED
    }

    FetchCall(
            RequestContext context,
            FetchRequest request,
            DataPath path,
            FetchMode mode,
            OlderCopiers older,
            Responder<LentResponse<FetchResponse>> out) {
        this.context = context;
        this.request = request;
        this.path = path;
        this.out = out;
        this.mayAwaitTier = !mode.polls();
        this.sizes = new FetchSizes(context, request, path);
        this.lease = path.lease(path.memory().fetch(), context);
        TopicAccess topics = path.topics();
        request.getPartitionsList()
                .forEach(wanted -> reads.add(new PartitionRead(context, wanted, topics, request, mode, older)));
    }

    /** The time for which the quota delayed the fetch counts towards its wait. */
    synchronized void start(int delayedMs) {
        if (phase == Phase.CLOSED) {
            return;
        }
        overQuota = delayedMs > 0 && path.quotas().fetch().throttleMs(context) > 0;
        waitMs = request.getMaxWaitMs() - delayedMs;
        mayPark = waitMs > 0 && !overQuota;
        startPass(overQuota ? 0 : sizes.maxBytes());
    }

    synchronized void close() {
        if (phase == Phase.CLOSED) {
            return;
        }
        enter(Phase.CLOSED);
        if (lent == null) {
            reads.forEach(PartitionRead::unpin);
            lease.release();
        } else {
            lent.release();
        }
    }

    private void enter(Phase entered) {
        phase = entered;
        attempts.forEach(Attempt::cancel);
        attempts.clear();
    }

    private void startPass(int bytes) {
        enter(Phase.READING);
        if (order.mayRotate() && bytes < sizes.maxBytes(path.memory().fetch().shareBytes())) {
            order.rotate();
        }
        next = 0;
        passBytes = bytes;
        foundBytes = 0;
        hiddenBytes = 0;
        readNext();
    }

    private void readNext() {
        while (next < reads.size()) {
            PartitionRead read = reads.get(next++);
            int boundBytes = (int) Math.max(0, Math.min(passBytes - foundBytes - hiddenBytes, read.maxBytes()));
            if (!read.isFinal() && new Attempt(read).submit(read.readOffset(), boundBytes, 0)) {
                return;
            }
        }
        boolean pointless = reads.isEmpty() || reads.stream().anyMatch(read -> read.isFinal() || read.hasMore());
        if (mayPark && missingBytes() > 0 && !pointless) {
            park(read -> true);
        } else if (foundBytes == 0
                && !pointless
                && mayAwaitTier
                && reads.stream().anyMatch(PartitionRead::isLoading)) {
            // Even a fetch without a wait should not come back empty while its records are on their way.
            park(PartitionRead::isLoading);
        } else {
            finish();
        }
    }

    private long missingBytes() {
        return Math.max(1, Math.min(request.getMinBytes(), passBytes)) - foundBytes;
    }

    private void park(Predicate<PartitionRead> watched) {
        mayPark = false;
        mayAwaitTier = false;
        MemoryPool open = path.memory().open();
        // The last quarter is for requests that need not wait, so that idle consumers cannot lock out busy ones.
        String user = path.authorizer().shareOf(context);
        if (!open.isWithin(open.capacityBytes() / 4 * 3, user)) {
            if (foundBytes == 0) {
                Refusal refusal = user.equals(FairShare.EXEMPT)
                        ? path.overloaded(DataPath.TOO_MANY_OPEN)
                        : path.overShare(user, DataPath.OPEN_MEMORY);
                reads.forEach(read -> read.fail(refusal));
            }
            finish();
            return;
        }
        enter(Phase.PARKED);
        reads.forEach(PartitionRead::dropBatches);
        lease.release();
        for (int i = 0; i < reads.size() && phase == Phase.PARKED; i++) {
            if (watched.test(reads.get(i))) {
                watch(reads.get(i));
            }
        }
    }

    /** If the missing bytes arrive at all, at least one partition receives an equal part of them. */
    private void watch(PartitionRead read) {
        int wakeBytes = (int) Math.max(1, missingBytes() / reads.size());
        if (!new Attempt(read).submit(read.watchOffset(), Math.min(passBytes, read.maxBytes()), wakeBytes)) {
            startPass(sizes.maxBytes());
        }
    }

    private synchronized void onServed(Attempt attempt, ServedRead served) {
        if (!attempts.contains(attempt)) {
            return;
        }
        PartitionRead read = attempt.read;
        if (phase == Phase.PARKED && read.isWithheld()) {
            startPass(sizes.maxBytes());
            return;
        }
        LogSlice slice = MappedReads.getUnchecked(() ->
                read.visiblePart(served.slice(), served.limits(), served.start().hidden()));
        int sizeBytes = overQuota || !read.getsRecords() ? 0 : slice.sizeBytes();
        boolean counting = phase == Phase.PARKED && request.getMinBytes() > 1;
        boolean fits = foundBytes == 0 || foundBytes + sizeBytes <= passBytes;
        boolean taken = sizeBytes > 0 && !counting && fits && lease.tryHold(sizes.cost(foundBytes + sizeBytes));
        // If the copy fails, the attempt is still open for the rejection that follows.
        MappedReads.runUnchecked(
                () -> read.served(served, slice, taken, path.directory().startedMs()));
        attempts.remove(attempt);
        if (taken || counting) {
            boolean reachedLimit =
                    taken && read.hasMore() && !read.isFromTier() && passBytes - foundBytes <= read.maxBytes();
            foundBytes += sizeBytes;
            hiddenBytes += read.hiddenBytes();
            if (reachedLimit) {
                // As in Kafka, later partitions do not get the room that was too small for this one's next batch.
                passBytes = 0;
            }
        } else if (sizeBytes > 0 && foundBytes == 0) {
            queue(read, sizeBytes, sizes.cost(sizeBytes));
            return;
        } else if (sizeBytes > 0 && fits) {
            passBytes = 0; // The budget is used up.
        } else if (sizeBytes > 0) {
            mayPark = false; // A later partition's batch may still fit.
        }
        if (counting && sizeBytes > 0 && missingBytes() > 0 && !read.hasMore()) {
            watch(read);
        } else {
            proceed();
        }
    }

    private HiddenRecords hiddenIn(PartitionRead read) {
        return request.getTransfer() ? path.erased(read.key()) : path.hidden(read.key());
    }

    private synchronized void onRejected(Attempt attempt, Rejection rejection) {
        if (!attempts.contains(attempt) || !attempt.read.passesGap(rejection)) {
            onFinal(attempt, read -> read.rejected(rejection));
        } else if (phase == Phase.READING) {
            attempts.remove(attempt);
            next--;
            readNext();
        } else {
            startPass(sizes.maxBytes());
        }
    }

    private synchronized void onFinal(Attempt attempt, Consumer<PartitionRead> outcome) {
        if (attempts.remove(attempt)) {
            outcome.accept(attempt.read);
            proceed();
        }
    }

    private void proceed() {
        if (phase == Phase.READING) {
            readNext();
        } else if (request.getMinBytes() > 1 || (request.getTransfer() && foundBytes == 0)) {
            // An idle transfer needs the current complete_until_ms of every partition.
            startPass(sizes.maxBytes());
        } else {
            finish();
        }
    }

    private synchronized void queue(PartitionRead read, int storedBytes, long neededBytes) {
        if (phase == Phase.CLOSED) {
            lease.release();
            return;
        }
        enter(Phase.QUEUED);
        mayPark = false;
        reads.forEach(PartitionRead::dropBatches);
        PartitionShard shard = path.directory().shardFor(read.key());
        lease.await(neededBytes, () -> shard.handBack(() -> onGranted(storedBytes)));
    }

    private synchronized void onGranted(int storedBytes) {
        if (phase == Phase.QUEUED) {
            startPass(storedBytes);
        }
    }

    private void finish() {
        enter(Phase.RESPONDING);
        for (PartitionRead read : reads) {
            read.reauthorize(path.authorizer(), context);
            read.recordPosition();
        }
        if (request.getDecodeRecords() && foundBytes == 0) {
            decode(0);
            return;
        }
        if (request.getDecodeRecords() || reads.stream().anyMatch(PartitionRead::needsSplit)) {
            int storedBytes = (int) foundBytes;
            try {
                path.decoding().execute(() -> decode(storedBytes));
            } catch (RejectedExecutionException stopping) {
                out.fail(Refusal.overloaded("the node is shutting down"));
            }
            return;
        }
        List<FetchedPartition> partitions = new ArrayList<>(reads.size());
        reads.forEach(
                read -> partitions.add(read.header().setBatches(read.batches()).build()));
        respond(order.inRequestOrder(partitions), foundBytes, foundBytes);
    }

    /** With records, runs outside the monitor, so that no shard waits for it; nothing else touches the reads in this phase. */
    private void decode(int storedBytes) {
        FetchDecoding decoding = new FetchDecoding(sizes, storedBytes, this::hold);
        try {
            FetchDecoding.Shortage shortage = decoding.run(reads);
            if (shortage != null) {
                queue(shortage.read(), storedBytes, Math.max(shortage.neededBytes(), lease.bytes()));
                return;
            }
        } catch (RuntimeException | LinkageError failure) {
            LOG.error("Failed to decode the records of a fetch", failure);
            out.fail(new Refusal(
                    ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR,
                    "the records cannot be decoded: " + failure.getMessage()));
            return;
        }
        FetchResponse decoded = order.inRequestOrder(decoding.partitions());
        if (request.getDecodeRecords()) {
            respond(decoded, decoded.getSerializedSize(), decoded.getSerializedSize());
        } else {
            respond(decoded, Math.max(storedBytes, decoding.batchBytes()), decoding.heldBytes());
        }
    }

    private synchronized boolean hold(long bytes) {
        return phase != Phase.CLOSED && lease.tryHold(bytes);
    }

    private synchronized void respond(FetchResponse message, long sizeBytes, long heldBytes) {
        if (phase != Phase.CLOSED && isOutdated()) {
            mayPark = false;
            reads.forEach(PartitionRead::dropBatches);
            startPass(sizes.maxBytes());
            return;
        }
        if (phase != Phase.CLOSED) {
            path.metrics().fetchAnswered(foundBytes, System.nanoTime() - startNs);
            int throttleMs = path.quotas().fetch().charge(context, foundBytes == 0 ? 0 : sizeBytes + hiddenBytes);
            LentResponse<FetchResponse> response = new LentResponse<>(
                    throttleMs == 0
                            ? message
                            : message.toBuilder().setThrottleTimeMs(throttleMs).build(),
                    order.takePinned(),
                    path.decoding());
            if (response.hasLentBatches()) {
                lent = response;
                response.onEnd(lease::release);
            }
            out.respond(response);
            lease.shrinkTo(heldBytes);
        }
        reads.forEach(PartitionRead::dropBatches);
    }

    /** Whether a retraction has changed since a read. Its author may already have been told that it applies. */
    private boolean isOutdated() {
        for (PartitionRead read : reads) {
            if (read.hasBatches() && !read.hidden().equals(hiddenIn(read))) {
                return true;
            }
        }
        return false;
    }

    /** One read at a shard. Its outcome is ignored once the fetch has entered another phase. */
    private final class Attempt implements ReadReply {
        private final PartitionRead read;
        private final PartitionShard shard;
        private volatile boolean cancelled;
        private volatile ReadOptions options = ReadOptions.STORED;

        Attempt(PartitionRead read) {
            this.read = read;
            this.shard = path.directory().shardFor(read.key());
        }

        /** Waits for {@code wakeBytes} unless that is 0. Returns false, and fails the read, if the shard's queue is full. */
        boolean submit(long offset, int boundBytes, int wakeBytes) {
            boolean accepted = shard.submit(read.key(), this, (host, nowMs) -> {
                if (deadlineMs == Long.MIN_VALUE) {
                    deadlineMs = nowMs + waitMs;
                }
                boolean waits = wakeBytes > 0;
                long untilMs = waits ? deadlineMs : nowMs;
                // A caller that asks for no wait takes an empty response to mean that there are no records.
                long loadMs = request.getMaxWaitMs() == 0 ? TierRead.UNTIL_LOADED : deadlineMs;
                TierRead tier = new TierRead(path.authorizer().shareOf(context), waits ? loadMs : TierRead.NO_WAIT);
                options = read.options(() -> hiddenIn(read), tier);
                // A cancellation travels in the shard's other lane and may have arrived first.
                if (!cancelled) {
                    host.fetch(
                            this,
                            token -> read.toInput(token, offset, boundBytes, Math.max(1, wakeBytes), untilMs),
                            nowMs);
                }
            });
            if (accepted) {
                attempts.add(this);
            } else {
                read.fail(path.overloaded(DataPath.SHARD_FULL));
            }
            return accepted;
        }

        void cancel() {
            cancelled = true;
            shard.deliver(read.key(), (host, nowMs) -> host.cancel(this));
        }

        @Override
        public ReadOptions options() {
            return options;
        }

        @Override
        public void served(ServedRead served) {
            LogSlice slice = served.slice();
            try (slice) {
                onServed(this, served);
            }
        }

        @Override
        public void rejected(Rejection rejection) {
            onRejected(this, rejection);
        }

        @Override
        public void redirected(Effect.RedirectRead answer) {
            onFinal(this, partition -> partition.redirectTo(answer.replica()));
        }

        @Override
        public void diverging(Effect.AnswerDiverging answer) {
            onFinal(this, partition -> partition.diverged(answer));
        }
    }
}
