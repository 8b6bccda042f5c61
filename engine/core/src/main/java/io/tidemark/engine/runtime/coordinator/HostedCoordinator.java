// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a pure coordinator to the partition that this broker leads: loads its state, appends its records, and reloads
 * it after an internal error. Coordinator thread only.
 *
 * @param <R> a record
 * @param <S> the state that the records add up to
 */
abstract class HostedCoordinator<R, S> {
    private static final Logger LOG = LoggerFactory.getLogger(HostedCoordinator.class);
    private static final int APPEND_TIMEOUT_MS = 30_000;
    private static final int PAUSE_MS = 200;

    final CoordinatorParts parts;
    final PartitionKey key;
    private final CoordinatorFormat<R, S> format;
    private CoordinatorLog<R> log;
    private boolean isOver;
    /** Where the coordinator's committed state ends in the log, if it has one. */
    private long committedEndOffset;

    HostedCoordinator(CoordinatorParts parts, PartitionKey key, int leaderEpoch, CoordinatorFormat<R, S> format) {
        this.parts = parts;
        this.key = key;
        this.format = format;
        this.log = new CoordinatorLog<>(parts, key, leaderEpoch, format);
    }

    /** Makes {@code hosted} hold one coordinator for each partition of the topic that the broker leads. */
    static <H extends HostedCoordinator<?, ?>> void follow(
            SortedMap<PartitionKey, H> hosted,
            @Nullable TopicImage topic,
            int brokerId,
            BiFunction<PartitionKey, Integer, H> create) {
        SortedMap<PartitionKey, Integer> led = new TreeMap<>();
        for (int number = 0; topic != null && number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            if (partition.leader() == brokerId) {
                led.put(new PartitionKey(topic.topicId(), number), partition.leaderEpoch());
            }
        }
        for (HostedCoordinator<?, ?> each : List.copyOf(hosted.values())) {
            Integer leaderEpoch = led.get(each.key);
            if (leaderEpoch == null || !each.continueIn(leaderEpoch)) {
                each.resign();
                hosted.remove(each.key);
            }
        }
        led.forEach((key, leaderEpoch) -> {
            if (!hosted.containsKey(key)) {
                H created = create.apply(key, leaderEpoch);
                hosted.put(key, created);
                created.load();
            }
        });
    }

    /** The coordinator's committed state; null until it is loaded. */
    abstract @Nullable S known();

    /** The state was read, and the coordinator may write. */
    abstract void onLoaded(S state);

    /** The committed state was read, but the partition accepts no writes. */
    abstract void onReadable(S state);

    /** Notifies the coordinator that it no longer leads. */
    abstract void onResigned();

    /** Executes the effects of the last input. */
    abstract void carryOutEffects();

    /** After an internal error: drops the coordinator's state and effects, and completes every request. */
    abstract void reset();

    /** The leader epoch rose, and no other broker led in between. */
    void onLeaderEpoch(int leaderEpoch) {}

    /** The committed state, if it includes every record below the offset; otherwise null. */
    final @Nullable S committedThrough(long endOffset) {
        return committedEndOffset >= endOffset ? known() : null;
    }

    final CoordinatorLog<R> log() {
        return log;
    }

    /** Follows the leader epoch of this broker. Returns false if another broker may have led in between. */
    private boolean continueIn(int leaderEpoch) {
        if (leaderEpoch == log.leaderEpoch() + 1) {
            log.nextLeaderEpoch();
            onLeaderEpoch(leaderEpoch);
        }
        return leaderEpoch == log.leaderEpoch();
    }

    /**
     * Commits a record, which commits everything before it and excludes later writes of a predecessor. Then reads the
     * records up to it that the coordinator lacks.
     */
    final void load() {
        log.mark(
                APPEND_TIMEOUT_MS,
                marker -> read(marker.logStartOffset(), marker.baseOffset() + 1, this::onLoaded),
                failure -> {
                    if (known() == null) {
                        loadReadOnly();
                    } else {
                        loadLater(failure.reason());
                    }
                });
    }

    /** A leader that reports its latest offset knows that no acknowledged record lies above it (R44). */
    private void loadReadOnly() {
        log.offset(
                OffsetInput.Spec.LATEST,
                end -> log.offset(
                        OffsetInput.Spec.EARLIEST,
                        start -> read(start, end, state -> {
                            onReadable(state);
                            loadLater("the partition accepts no writes");
                        }),
                        failure -> loadLater(failure.reason())),
                failure -> loadLater(failure.reason()));
    }

    private void read(long logStartOffset, long endOffset, Consumer<S> done) {
        S known = known();
        CoordinatorLoad.Result<S> result = new CoordinatorLoad.Result<>() {
            @Override
            public void loaded(S state) {
                committedEndOffset = endOffset;
                guarded(() -> done.accept(state));
            }

            @Override
            public void failed(String reason) {
                loadLater(reason);
            }
        };
        CoordinatorLoad<S> load = new CoordinatorLoad<>(
                new CoordinatorLoad.Source(parts.directory(), key, log.leaderEpoch(), endOffset), format, log, result);
        if (known != null && logStartOffset <= committedEndOffset && committedEndOffset < endOffset) {
            load.readFrom(committedEndOffset, known);
        } else {
            load.readFrom(logStartOffset, format.empty());
        }
    }

    final void loadLater(String reason) {
        LOG.debug("Loading the coordinator of {} again: {}", key, reason);
        log.later(PAUSE_MS, this::load);
    }

    /** Appends one batch. The callbacks are inputs of the coordinator. */
    final void append(List<R> records, Runnable committed, Consumer<CoordinatorLog.Failure> failed) {
        log.append(
                records,
                APPEND_TIMEOUT_MS,
                done -> {
                    committedEndOffset = done.baseOffset() + records.size();
                    guarded(committed);
                },
                failure -> guarded(() -> failed.accept(failure)));
    }

    /** The broker is no longer the leader, or another has led in between. */
    final void resign() {
        guarded(this::onResigned);
        isOver = true;
        log.close();
    }

    /** Gives the coordinator an input and does what follows; a fault of its own must not end the other coordinators. */
    final void guarded(Runnable input) {
        if (isOver) {
            return;
        }
        try {
            input.run();
            carryOutEffects();
        } catch (RuntimeException broken) {
            LOG.error("Internal error in the coordinator of {}; reloading its state", key, broken);
            reset();
            log.close();
            log = new CoordinatorLog<>(parts, key, log.leaderEpoch(), format);
            loadLater("internal error");
        }
    }
}
