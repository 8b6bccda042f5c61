// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.isolation.Transaction;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchOffsetsResponse;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.ProducerEpoch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One process of a {@link SimTransactionalApp}, which runs transactions until it is fenced or crashes. It implements
 * Kafka's protocol directly, so that it can also do what libraries rarely do: abort with writes in flight, exceed the
 * timeout, continue as a zombie, and retry a commit with the other protocol version.
 */
final class SimTransactionalProducer {
    private static final int ATTEMPTS = 8;
    private static final String WRITE = "write";
    private static final String COMMIT_OFFSET = "commit offset";
    /** Most libraries treat these as fatal, and no fault short of data loss justifies one. */
    private static final Set<ErrorCode> UNJUSTIFIED = Set.of(
            ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE,
            ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING,
            ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE,
            ErrorCode.ERROR_CODE_UNKNOWN_PRODUCER_ID,
            ErrorCode.ERROR_CODE_INVALID_REQUEST,
            ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR);

    private final SimTransactionalApp app;
    private final String name;
    private final TransactionApi api;
    private final Calls calls;
    private final Prng prng;
    private final int timeoutMs;
    private final Map<PartitionKey, Integer> sequences = new TreeMap<>();
    private ProducerEpoch producer = ProducerEpoch.getDefaultInstance();
    /** The group's offset; -1 if it must be fetched. */
    private long position = -1;
    /** In version 1, a write or offset commit that may still arrive would join the next transaction of the same epoch. */
    private boolean needsEpoch;

    SimTransactionalProducer(SimTransactionalApp app, int number, boolean isVersion2) {
        this.app = app;
        this.prng = app.prng();
        this.name = app.id() + "/" + number + (isVersion2 ? " v2" : " v1");
        this.api = new TransactionApi(app, app.id(), isVersion2);
        this.calls = new Calls(app, number, app.delayChance());
        this.timeoutMs = (int) prng.between(300, SimTransactionalApp.TIMEOUT_MAX_MS);
    }

    void start() {
        init(null);
    }

    private void init(@Nullable ProducerEpoch previous) {
        calls.repeat(api.init(timeoutMs, previous), Integer.MAX_VALUE, result -> {
            note("init", result.error());
            InitTransactionsResponse response = result.response();
            if (response == null || !result.isOk()) {
                app.onEnded(this);
                return;
            }
            use(response.getProducer());
            position = -1;
            app.onStarted(this);
            next();
        });
    }

    private void use(ProducerEpoch next) {
        if (!next.equals(producer)) {
            sequences.clear();
            needsEpoch = false;
        }
        producer = next;
    }

    private void next() {
        after(prng.chance(0.5) ? 0 : prng.between(0, 250), () -> {
            app.refreshWhenOld();
            if (app.isStopping() && !app.isCurrent(this)) {
                return;
            }
            if (needsEpoch) {
                init(producer);
            } else if (position < 0 || prng.chance(0.3)) {
                fetchPosition();
            } else {
                begin();
            }
        });
    }

    private void fetchPosition() {
        calls.repeat(api.fetchOffset(), 3, result -> {
            note("fetch offset", result.error());
            FetchOffsetsResponse response = result.response();
            if (response != null && result.isOk()) {
                position = TransactionApi.offsetOf(response);
            }
            begin();
        });
    }

    private void begin() {
        List<PartitionKey> all = TransactionJournal.partitions(app.view());
        if (app.topic(TransactionJournal.LEDGER) == null) {
            calls.backOff(3, this::next);
            return;
        }
        TransactionJournal.Entry entry = app.journal().begin(name);
        boolean withOffset = position >= 0 && (prng.chance(0.5) || app.isLeavingOpen());
        for (int left = 1 + prng.below(4); left > 0; left--) {
            // A write to the ledger shows the outcome even if the other topics are deleted.
            PartitionKey key = withOffset && entry.batches.isEmpty() ? all.get(0) : prng.pick(all);
            TransactionJournal.Batch batch = app.journal().add(entry, key, 1 + prng.below(3));
            int sequence = sequences.merge(key, batch.count, Integer::sum) - batch.count;
            RecordBatch.setProducer(batch.bytes, producer.getProducerId(), (short) producer.getEpoch(), sequence);
            RecordBatch.setTransactional(batch.bytes, true);
        }
        List<PartitionKey> keys =
                entry.batches.stream().map(batch -> batch.key).distinct().toList();
        add(entry, keys, false, () -> write(entry, withOffset));
    }

    private void add(TransactionJournal.Entry entry, List<PartitionKey> keys, boolean addsGroup, Runnable then) {
        if (api.isVersion2()) {
            then.run();
        } else {
            calls.repeat(
                    api.add(producer, keys, addsGroup),
                    ATTEMPTS,
                    result -> proceed(entry, "add", result.error(), then));
        }
    }

    private void write(TransactionJournal.Entry entry, boolean withOffset) {
        Runnable then = withOffset ? () -> add(entry, List.of(), true, () -> commitOffset(entry)) : () -> decide(entry);
        TransactionWrites writes = new TransactionWrites(calls, api, error -> proceed(entry, WRITE, error, then));
        writes.start(entry.batches);
        if (prng.chance(0.08)) {
            after(prng.between(0, 15), () -> writes.giveUp(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT));
        }
    }

    private void commitOffset(TransactionJournal.Entry entry) {
        Transaction.Progress progress = new Transaction.Progress(app.id(), position, position + prng.between(1, 1_000));
        entry.progress = progress;
        calls.repeat(
                api.commitOffset(producer, entry.batches.get(0).key, progress.to()),
                prng.chance(0.2) ? 1 : ATTEMPTS,
                result -> {
                    needsEpoch |= result.wasRepeated();
                    proceed(entry, COMMIT_OFFSET, result.error(), () -> decide(entry));
                });
    }

    /** Only a loss in a partition that the step writes to can justify its error. */
    private boolean isIntact(TransactionJournal.Entry entry, String step) {
        return switch (step) {
            case WRITE -> entry.batches.stream().allMatch(batch -> app.stage().isIntact(batch.key));
            case COMMIT_OFFSET -> app.stage().isIntact(OffsetsTopic.NAME);
            default -> true;
        };
    }

    private void proceed(TransactionJournal.Entry entry, String step, ErrorCode error, Runnable then) {
        note(step, error);
        if (UNJUSTIFIED.contains(error) && isIntact(entry, step)) {
            app.violated(name + " got " + error + " for its " + step + " in a transaction that it had not ended");
        }
        if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            then.run();
        } else {
            needsEpoch = true;
            end(entry, false);
        }
    }

    private void decide(TransactionJournal.Entry entry) {
        int dice = prng.below(100);
        if (app.leavesOpen(this)) {
            note("left open", ErrorCode.ERROR_CODE_UNSPECIFIED);
        } else if (dice < 2) {
            app.onEnded(this);
        } else if (dice < 6) {
            app.replace(this);
            after(prng.between(0, 150), () -> end(entry, true));
        } else if (dice < 8) {
            after(timeoutMs + prng.between(0, 200) - 150, () -> end(entry, true));
        } else {
            after(prng.chance(0.6) ? 0 : prng.between(0, 200), () -> end(entry, dice >= 28));
        }
    }

    private void end(TransactionJournal.Entry entry, boolean commits) {
        boolean isFenced = app.isFenced(this);
        ProducerEpoch writer = producer;
        entry.outcome = commits ? Outcome.INFO : Outcome.FAIL;
        calls.repeat(api.end(writer, commits), ATTEMPTS, result -> {
            note(commits ? "commit" : "abort", result.error());
            EndTransactionResponse response = result.response();
            if (response == null || !result.isOk()) {
                onEndFailed(entry, commits, result);
                return;
            }
            use(response.getProducer());
            if (commits) {
                onCommitted(entry, writer, isFenced);
            } else {
                next();
            }
        });
    }

    private void onCommitted(TransactionJournal.Entry entry, ProducerEpoch writer, boolean wasFenced) {
        entry.outcome = Outcome.OK;
        position = entry.progress == null ? position : entry.progress.to();
        app.onCommitted();
        if (wasFenced) {
            app.violated(name + " committed after its successor had started");
        }
        if (!api.isVersion2() || !prng.chance(0.1)) {
            next();
            return;
        }
        // As Flink does after a restart.
        calls.repeat(new TransactionApi(app, app.id(), prng.chance(0.5)).end(writer, true), ATTEMPTS, result -> {
            note("repeated commit", result.error());
            if (result.response() != null && !result.isOk() && result.error() != ErrorCode.ERROR_CODE_PRODUCER_FENCED) {
                app.violated(name + " repeated a successful commit and got " + result.error());
            }
            next();
        });
    }

    private void onEndFailed(
            TransactionJournal.Entry entry, boolean commits, Calls.Result<EndTransactionResponse> result) {
        ErrorCode error = result.error();
        // In version 1, a delayed add can open another transaction between a commit and its repetition.
        boolean isAborted =
                error == ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH && (api.isVersion2() || !result.wasRepeated());
        if (isAborted || (error == ErrorCode.ERROR_CODE_PRODUCER_FENCED && !result.wasRepeated())) {
            entry.outcome = Outcome.FAIL;
        }
        if (commits && error == ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE) {
            app.violated(
                    name + " could not commit a transaction whose writes were all acknowledged: " + result.response());
        }
        if (error == ErrorCode.ERROR_CODE_PRODUCER_FENCED || (result.response() == null && prng.chance(0.5))) {
            app.onEnded(this);
        } else {
            init(producer);
        }
    }

    private void note(String step, ErrorCode error) {
        String what = step + (error == ErrorCode.ERROR_CODE_UNSPECIFIED ? "" : " " + SimRequests.nameOf(error));
        app.world().reached("transaction v" + (api.isVersion2() ? 2 : 1) + " " + what);
        if (app.world().isVerbose()) {
            app.world().say(name + " as " + producer.getProducerId() + "." + producer.getEpoch() + ": " + what);
        }
    }

    private void after(long delayMs, Runnable action) {
        app.world().after(delayMs * 1000, app, World.CLIENT, action);
    }
}
