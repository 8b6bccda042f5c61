// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.read.ReaderIds;
import io.tidemark.metadata.image.Failovers.Failover;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.OffsetGap;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The partition failed over at offset 20, in epoch 1000. */
class PositionTest {
    private static final Failover FAILOVER = new Failover(
            LogFork.newBuilder().setLeaderEpoch(1_000).addOffsets(20).build(), 0, OffsetGap.getDefaultInstance());
    private static final RequestContext CONTEXT = context("kafka", "a", "app");
    private static final ReaderIds IDS = ids(CONTEXT);

    private static RequestContext context(String listener, String host, String clientId) {
        return new RequestContext(Principal.ANONYMOUS, listener, host + ":1", clientId);
    }

    private static ReaderIds ids(RequestContext context) {
        return new CommitSender(context, "g", "", false).ids(new PartitionKey(new UUID(1, 1), 0), 1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "20,-1,false,false",
        "30,-1,false,true",
        "30,-2,false,false",
        "30,3,false,false",
        "30,3,true,true",
        "30,1000,true,false"
    })
    void onlyAnOffsetBeyondTheForkWithoutADecidingEpochIsChecked(
            long offset, int leaderEpoch, boolean isInTransaction, boolean isChecked) {
        CommitSender sender = new CommitSender(CONTEXT, "g", "", isInTransaction);
        assertThat(Position.of(sender, IDS, new CommittedOffset(offset, leaderEpoch, "", 0), FAILOVER) != null)
                .isEqualTo(isChecked);
    }

    @ParameterizedTest
    @CsvSource({"30,false,false", "500,false,false", "30,true,true", "499,true,true", "500,true,false"})
    void withAGapOnlyATransactionsOffsetInsideItIsChecked(long offset, boolean isInTransaction, boolean isChecked) {
        Failover withGap = new Failover(
                FAILOVER.fork(),
                0,
                OffsetGap.newBuilder().addCommonEnds(20).addResumeOffsets(500).build());
        CommitSender sender = new CommitSender(CONTEXT, "g", "", isInTransaction);
        assertThat(Position.of(sender, IDS, new CommittedOffset(offset, -1, "", 0), withGap) != null)
                .isEqualTo(isChecked);
    }

    @ParameterizedTest
    @CsvSource({
        "15,'',365,true",
        "-1,'',2,true",
        "-1,'',7,false",
        "22,member,2,true",
        "22,member,7,false",
        "22,'',0,false"
    })
    void aGroupThatIsBehindTheForkStaysInDoubt(long stored, String memberId, int days, boolean isInDoubt) {
        assertThat(new Position(IDS, 30, 20, 0)
                        .isInDoubt(
                                new CommitSender(CONTEXT, "g", memberId, false),
                                stored < 0 ? null : new CommittedOffset(stored, -1, "", 0),
                                TimeUnit.DAYS.toMillis(days)))
                .isEqualTo(isInDoubt);
    }

    @ParameterizedTest
    @CsvSource({
        "kafka,false,false,a,app,true",
        "kafka,false,true,b,app,false",
        "kafka,false,true,a,other,false",
        "grpc,false,false,a,app,false",
        "grpc,false,true,a,app,true",
        "kafka,true,false,a,consumer-g-1,true",
        "kafka,true,true,a,consumer-h-1,false",
        "kafka,true,false,a,other,false",
        "kafka,true,true,a,other,true"
    })
    void onlyTheSendersOwnFetchesCount(
            String listener, boolean isInTransaction, boolean hasReadOffsets, String host, String id, boolean counts) {
        RequestContext own = context(listener, "a", "app");
        var readers = new CommitSender(own, "g", "", isInTransaction).readers(ids(own), null, false, hasReadOffsets);
        assertThat(Arrays.stream(ids(context(listener, host, id)).ofFetch()).anyMatch(readers::contains))
                .isEqualTo(counts);
    }

    @Test
    void aSenderWithoutFetchesPassesOnlyByAdvancingAfterAPollInterval() {
        SenderHistory history = new SenderHistory();
        assertThat(history.keepsReading(1, 25, false, 0)).isFalse();
        assertThat(history.keepsReading(1, 30, false, 1)).isFalse();
        assertThat(history.keepsReading(1, 30, false, SenderHistory.POLL_INTERVAL_MS))
                .isFalse();
        assertThat(history.keepsReading(1, 31, false, SenderHistory.POLL_INTERVAL_MS))
                .isTrue();
    }

    @Test
    void aRefusedTransactionPassesAfterAPollIntervalWithoutAdvancingEvenAsAnotherMember() {
        SenderHistory history = new SenderHistory();
        CommitSender first = new CommitSender(CONTEXT, "g", "first", true);
        CommitSender second = new CommitSender(CONTEXT, "g", "second", true);
        assertThat(history.keepsReading(first.waitingId(IDS), 30, first.goesBack(false), 0))
                .isFalse();
        assertThat(history.keepsReading(second.waitingId(IDS), 30, second.goesBack(false), 1))
                .isFalse();
        assertThat(history.keepsReading(
                        second.waitingId(IDS), 30, second.goesBack(false), SenderHistory.POLL_INTERVAL_MS))
                .isTrue();
        assertThat(new CommitSender(CONTEXT, "g", "", true).goesBack(false)).isFalse();
        assertThat(new CommitSender(CONTEXT, "g", "first", false).goesBack(true))
                .isFalse();
    }
}
