// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.EffectHandler;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.metadata.image.PartitionKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes each effect of a replica: on its log, on a pending reply, or on the broker's ports. A result is queued in
 * {@link PartitionHost#inputs}.
 */
final class HostEffects implements EffectHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class);

    private final PartitionHost host;
    private final PartitionKey key;
    private final PartitionReplica replica;
    private final HostLog log;
    private final HostPorts ports;
    private final PartitionShard shard;
    private final ReplyTable replies;

    /** The coordinator's refusal that the replica is handling; null at other times. */
    private TransactionGrants.@Nullable Answer refusedGrant;

    HostEffects(PartitionHost host) {
        this.host = host;
        this.key = host.key;
        this.replica = host.replica;
        this.log = host.log;
        this.ports = host.ports;
        this.shard = host.shard;
        this.replies = host.replies;
    }

    // ---- effects on the log

    @Override
    public void appendBatch(Effect.AppendBatch effect) {
        addIfAny(log.append(effect));
    }

    @Override
    public void appendEpoch(Effect.AppendEpoch effect) {
        addIfAny(log.appendEpoch(effect.leaderEpoch()));
    }

    @Override
    public void truncateLog(Effect.TruncateLog effect) {
        addIfAny(log.truncate(effect));
    }

    @Override
    public void restartLog(Effect.RestartLog effect) {
        addIfAny(log.restart(effect));
    }

    @Override
    public void trimLog(Effect.TrimLog effect) {
        addIfAny(log.trim(effect.logStartOffset()));
    }

    @Override
    public void flushLog(Effect.FlushLog effect) {
        log.commit();
    }

    private void addIfAny(@Nullable ReplicaInput input) {
        if (input != null) {
            host.inputs.add(input);
        }
    }

    // ---- responses

    private ReaderCut cutFor(Reply reply) {
        return reply.options().stopsAtCut()
                ? ReaderCut.of(ports.image().get(), key, () -> replica.state().role() == ReplicaState.Role.LEADER)
                : ReaderCut.NONE;
    }

    @Override
    public void serveFetch(Effect.ServeFetch effect) {
        ReadReply reply = replies.take(effect.replyToken(), ReadReply.class);
        if (reply != null
                && effect.maxBytes() > 0
                && host.olderValues.withholds(ports.image().get(), effect.fetchOffset(), replica::state)) {
            reply.rejected(new Rejection(
                    ReplicaError.OFFSET_NOT_AVAILABLE,
                    false,
                    -1,
                    effect.leaderEpoch(),
                    effect.logStartOffset(),
                    effect.logEndOffset()));
        } else if (reply != null) {
            log.reads().serve(effect, reply, replica.transactions().markers(), cutFor(reply));
        }
    }

    @Override
    public void lookUpTime(Effect.LookUpTime effect) {
        OffsetReply reply = replies.take(effect.replyToken(), OffsetReply.class);
        if (reply != null) {
            log.reads().lookUp(effect, reply, cutFor(reply));
        }
    }

    @Override
    public void answerDiverging(Effect.AnswerDiverging effect) {
        ReadReply reply = replies.take(effect.replyToken(), ReadReply.class);
        if (reply != null) {
            reply.diverging(effect);
        }
    }

    @Override
    public void answerOutOfRange(Effect.AnswerOutOfRange effect) {
        ReadReply reply = replies.take(effect.replyToken(), ReadReply.class);
        if (reply != null) {
            log.reads().answerOutOfRange(effect, reply);
        }
    }

    @Override
    public void redirectRead(Effect.RedirectRead effect) {
        ReadReply reply = replies.take(effect.replyToken(), ReadReply.class);
        if (reply != null) {
            reply.redirected(effect);
        }
    }

    @Override
    public void answerOffset(Effect.AnswerOffset effect) {
        OffsetReply reply = replies.take(effect.replyToken(), OffsetReply.class);
        if (reply != null && log.isTrimWaiting()) {
            // A crash would bring the deleted records back.
            reply.rejected(Rejection.withoutReplica(ReplicaError.LOG_OFFLINE));
        } else if (reply != null) {
            log.reads().answer(effect, reply, cutFor(reply));
        }
    }

    @Override
    public void completeProduce(Effect.CompleteProduce effect) {
        ProduceReply reply = replies.take(effect.replyToken(), ProduceReply.class);
        if (reply != null) {
            log.duplicates().complete(effect, reply, replica.leaderEpoch());
        }
    }

    @Override
    public void rejectRequest(Effect.RejectRequest effect) {
        Reply reply = replies.take(effect.replyToken(), Reply.class);
        if (effect.error() == ReplicaError.INVALID_TRANSACTION_STATE
                && refusedGrant != null
                && reply instanceof ProduceReply write) {
            write.notGranted(refusedGrant, Rejection.of(effect));
        } else if (reply != null) {
            reply.rejected(Rejection.of(effect));
        }
    }

    // ---- effects on others

    @Override
    public void sendFetch(Effect.SendFetch effect) {
        ports.fetchers().fetch(key, effect);
        shard.atRoundEnd(ports.fetchers());
    }

    @Override
    public void stopFetching(Effect.StopFetching effect) {
        ports.fetchers().drop(key);
    }

    @Override
    public void proposeIsr(Effect.ProposeIsr effect) {
        ports.isrProposer().propose(key, effect);
        shard.atRoundEnd(ports.isrProposer());
    }

    @Override
    public void requestGrant(Effect.RequestGrant effect) {
        TransactionGrants.Request request = new TransactionGrants.Request(
                key,
                effect.transaction().transactionalId(),
                effect.producerId(),
                effect.producerEpoch(),
                effect.transaction().addsPartition(),
                effect.transaction().user(),
                effect.position());
        shard.grants()
                .request(
                        request,
                        answer -> log.deliver((same, nowMs) -> {
                            refusedGrant = answer.number() < 0 ? answer : null;
                            same.accept(
                                    (r, now, out) -> r.onGrant(effect, answer.number(), answer.floorOffset(), now, out),
                                    nowMs);
                            refusedGrant = null;
                        }));
    }

    @Override
    public void publishHighWatermark(Effect.PublishHighWatermark effect) {
        ports.highWatermarks().publish(key, effect.highWatermark());
    }

    @Override
    public void giveUpLeadership(Effect.GiveUpLeadership effect) {
        ports.failures().giveUpLeadership(key, effect.leaderEpoch(), effect.reason());
        shard.atRoundEnd(ports.failures());
    }

    @Override
    public void takeOffline(Effect.TakeOffline effect) {
        host.goOffline(effect.reason());
    }

    @Override
    public void announce(Effect.Announce effect) {
        LOG.info("{}: {}", host.label(), effect.line());
    }
}
