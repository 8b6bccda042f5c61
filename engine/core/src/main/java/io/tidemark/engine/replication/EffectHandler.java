// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/** Carries out effects. */
public interface EffectHandler {
    /**
     * Executes {@link Effect.AppendBatch}. After an append is refused for lack of space, further appends of the replica
     * must be dropped until {@link PartitionReplica#onAppendRefused} is called, since they would leave a gap.
     */
    void appendBatch(Effect.AppendBatch effect);

    /** Carries out {@link Effect.AppendEpoch}. */
    void appendEpoch(Effect.AppendEpoch effect);

    /** Carries out {@link Effect.TruncateLog}. */
    void truncateLog(Effect.TruncateLog effect);

    /** Carries out {@link Effect.RestartLog}. */
    void restartLog(Effect.RestartLog effect);

    /** Carries out {@link Effect.TrimLog}. */
    void trimLog(Effect.TrimLog effect);

    /** Carries out {@link Effect.FlushLog}. */
    void flushLog(Effect.FlushLog effect);

    /** Carries out {@link Effect.ServeFetch}. */
    void serveFetch(Effect.ServeFetch effect);

    /** Carries out {@link Effect.AnswerDiverging}. */
    void answerDiverging(Effect.AnswerDiverging effect);

    /** Carries out {@link Effect.AnswerOutOfRange}. */
    void answerOutOfRange(Effect.AnswerOutOfRange effect);

    /** Carries out {@link Effect.RedirectRead}. */
    void redirectRead(Effect.RedirectRead effect);

    /** Carries out {@link Effect.AnswerOffset}. */
    void answerOffset(Effect.AnswerOffset effect);

    /** Carries out {@link Effect.LookUpTime}. */
    void lookUpTime(Effect.LookUpTime effect);

    /** Carries out {@link Effect.CompleteProduce}. */
    void completeProduce(Effect.CompleteProduce effect);

    /** Carries out {@link Effect.RejectRequest}. */
    void rejectRequest(Effect.RejectRequest effect);

    /** Carries out {@link Effect.SendFetch}. */
    void sendFetch(Effect.SendFetch effect);

    /** Carries out {@link Effect.StopFetching}. */
    void stopFetching(Effect.StopFetching effect);

    /** Executes {@link Effect.ProposeIsr}. Every proposal must get a decision; a timeout counts as unknown. */
    void proposeIsr(Effect.ProposeIsr effect);

    /** Executes {@link Effect.RequestGrant}. Without a response, the producer's batches time out. */
    void requestGrant(Effect.RequestGrant effect);

    /** Carries out {@link Effect.PublishHighWatermark}. */
    void publishHighWatermark(Effect.PublishHighWatermark effect);

    /** Carries out {@link Effect.GiveUpLeadership}. */
    void giveUpLeadership(Effect.GiveUpLeadership effect);

    /** Carries out {@link Effect.TakeOffline}. */
    void takeOffline(Effect.TakeOffline effect);

    /** Carries out {@link Effect.Announce}. */
    void announce(Effect.Announce effect);
}
