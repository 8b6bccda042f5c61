// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.group.GroupCoordinator;
import io.tidemark.engine.group.GroupEffect;
import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupTime;
import io.tidemark.engine.group.GroupTopics;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the effects of the coordinator of one partition of the offsets topic. Group thread only. */
final class HostedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroups.class);
    private static final int APPEND_TIMEOUT_MS = 30_000;
    private static final int PAUSE_MS = 200;

    private final Parts parts;
    private final PartitionKey key;
    private final GroupCoordinator coordinator;
    private final Map<Long, Consumer<GroupReply>> replies = new HashMap<>();
    private final List<GroupEffect> effects = new ArrayList<>();
    private long nextToken;
    private boolean isOver;
    private GroupLog log;
    /** Where the coordinator's committed state ends in the log, if it has one. */
    private long committedEndOffset;

    /**
     * What it works with.
     *
     * @param brokerId this broker
     * @param directory where the partition is
     * @param thread the group thread
     * @param clock the time
     */
    record Parts(int brokerId, PartitionDirectory directory, ScheduledExecutorService thread, Clock clock)
            implements Executor {
        /** Runs it on the group thread; not at all once that has ended. */
        @Override
        public void execute(Runnable action) {
            try {
                thread.execute(action);
            } catch (RejectedExecutionException stopped) {
                LOG.debug("Dropped a response after the group thread stopped");
            }
        }
    }

    HostedGroups(Parts parts, PartitionKey key, int leaderEpoch, GroupCoordinator coordinator) {
        this.parts = parts;
        this.key = key;
        this.log = new GroupLog(parts, key, leaderEpoch);
        this.coordinator = coordinator;
    }

    /** Empty while the coordinator is loading. */
    Groups committed() {
        return Objects.requireNonNullElse(coordinator.committed(), Groups.NONE);
    }

    /** Follows the leader epoch of this broker. Returns false if another broker may have led in between. */
    boolean continueIn(int leaderEpoch) {
        if (leaderEpoch == log.leaderEpoch() + 1) {
            log.nextLeaderEpoch();
            coordinator.onLeaderEpoch(leaderEpoch);
        }
        return leaderEpoch == log.leaderEpoch();
    }

    /**
     * Commits a record, which commits everything before it and excludes later writes of a predecessor. Then reads the
     * records up to it that the coordinator lacks.
     */
    void load() {
        log.mark(
                APPEND_TIMEOUT_MS,
                marker -> read(
                        marker.logStartOffset(),
                        marker.baseOffset() + 1,
                        groups -> coordinator.onLoaded(groups, now(), effects::add)),
                failure -> {
                    if (coordinator.committed() == null) {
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
                        start -> read(start, end, groups -> {
                            coordinator.onReadable(groups);
                            loadLater("the partition accepts no writes");
                        }),
                        failure -> loadLater(failure.reason())),
                failure -> loadLater(failure.reason()));
    }

    private void read(long logStartOffset, long endOffset, Consumer<Groups> done) {
        Groups known = coordinator.committed();
        GroupLoad load = new GroupLoad(parts.directory, key, log.leaderEpoch(), endOffset, log, new GroupLoad.Result() {
            @Override
            public void loaded(Groups groups) {
                committedEndOffset = endOffset;
                guarded(() -> done.accept(groups));
            }

            @Override
            public void failed(String reason) {
                loadLater(reason);
            }
        });
        if (known != null && logStartOffset <= committedEndOffset && committedEndOffset < endOffset) {
            load.readFrom(committedEndOffset, known);
        } else {
            load.readFrom(logStartOffset);
        }
    }

    private void loadLater(String reason) {
        LOG.debug("Failed to load the groups of {}; retrying: {}", key, reason);
        log.later(PAUSE_MS, this::load);
    }

    void onRequest(GroupRequest request, Consumer<GroupReply> reply) {
        long token = nextToken++;
        replies.put(token, reply);
        guarded(() -> coordinator.onRequest(token, request, now(), effects::add));
    }

    void allowMigration() {
        coordinator.allowMigration();
    }

    void onTopics(GroupTopics topics) {
        guarded(() -> coordinator.onTopics(topics, now(), effects::add));
    }

    void tick() {
        guarded(() -> coordinator.onTick(now(), effects::add));
    }

    /** The broker is no longer the leader, or another has led in between. */
    void resign() {
        guarded(() -> coordinator.onResigned(effects::add));
        isOver = true;
        log.close();
    }

    private GroupTime now() {
        return new GroupTime(parts.clock.monotonicMs(), parts.clock.wallMs());
    }

    /** Gives the coordinator an input and does what follows; a fault of its own must not end the other coordinators. */
    private void guarded(Runnable input) {
        if (isOver) {
            return;
        }
        try {
            input.run();
            List<GroupEffect> wanted = List.copyOf(effects);
            effects.clear();
            wanted.forEach(this::carryOut);
        } catch (RuntimeException broken) {
            LOG.error("Internal error in the coordinator of {}; reloading its state", key, broken);
            effects.clear();
            coordinator.onResigned(effect -> {
                if (effect instanceof GroupEffect.Answer answer) {
                    answer(answer);
                }
            });
            // The failed input and the discarded effects leave requests that the coordinator no longer knows.
            List.copyOf(replies.keySet()).forEach(token -> answer(new GroupEffect.Answer(token, notCoordinator())));
            log.close();
            log = new GroupLog(parts, key, log.leaderEpoch());
            log.later(PAUSE_MS, this::load);
        }
    }

    private void carryOut(GroupEffect effect) {
        if (effect instanceof GroupEffect.Answer answer) {
            answer(answer);
        } else if (effect instanceof GroupEffect.Append append) {
            log.append(
                    append.records(),
                    APPEND_TIMEOUT_MS,
                    done -> {
                        committedEndOffset =
                                done.baseOffset() + append.records().size();
                        guarded(() -> coordinator.onAppended(effects::add));
                    },
                    failure -> guarded(() -> {
                        if (failure.appended()) {
                            coordinator.onAppendFailed(failure.reason(), effects::add);
                        } else {
                            coordinator.onAppendRefused(failure.reason(), effects::add);
                        }
                    }));
        } else if (effect instanceof GroupEffect.Confirm confirm) {
            log.confirm(isLeader -> guarded(() -> coordinator.onConfirmed(confirm.token(), isLeader, effects::add)));
        } else if (effect instanceof GroupEffect.Load) {
            log.later(PAUSE_MS, this::load);
        } else if (effect instanceof GroupEffect.Announce announce) {
            LOG.info("Groups of {} in leader epoch {}: {}", key, log.leaderEpoch(), announce.line());
        }
    }

    private void answer(GroupEffect.Answer answer) {
        Consumer<GroupReply> reply = replies.remove(answer.token());
        if (reply != null) {
            reply.accept(answer.reply());
        }
    }

    static GroupReply notCoordinator() {
        return new GroupReply.Failed(GroupError.NOT_COORDINATOR, "");
    }
}
