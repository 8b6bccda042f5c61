// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import io.tidemark.v1.GroupRecordKey;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A backup waits for pending offsets only in the topics that it selects. */
class FilteredPendingOffsetsTest extends TransactionalSource {
    private static final BackupOptions DEBITS = BackupOptions.defaults().withTopics(Pattern.compile("debits"));

    @Test
    void offsetsInAnotherTopicHoldNothingBackUntilTheTransactionAddsASelectedOne() {
        writePlain(0);
        source.backUp(DEBITS);
        long sinceMs = source.nowMs();
        send(sinceMs, credits);
        source.shiftClock(5_000);
        long writtenMs = writePlain(1);

        source.backUp(DEBITS.withTimeout(Duration.ofSeconds(5)));
        assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                .isGreaterThanOrEqualTo(writtenMs);

        source.shiftClock(5_000);
        send(sinceMs, credits, debits);
        assertThatThrownBy(() -> source.backUp(DEBITS.withTimeout(Duration.ofMillis(50))))
                .hasMessageContaining("made no progress");
        assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                .isGreaterThanOrEqualTo(writtenMs);
    }

    private void send(long sinceMs, SourceModel.Topic... topics) {
        GroupPendingValue.Builder value = GroupPendingValue.newBuilder().setSinceMs(sinceMs);
        for (SourceModel.Topic topic : topics) {
            value.addOffsetsBuilder().setTopicId(TopicIds.bytes(topic.id));
        }
        GroupRecordKey key = GroupRecordKey.newBuilder()
                .setPending(GroupProducerKey.newBuilder().setGroupId("ledger").setProducerId(7))
                .build();
        source.groupLog().put(0, key.toByteArray(), value.build().toByteArray());
    }
}
