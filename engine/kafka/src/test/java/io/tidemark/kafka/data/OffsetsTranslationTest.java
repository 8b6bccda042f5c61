// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicMember;
import io.tidemark.engine.group.ClassicRecord;
import io.tidemark.engine.group.ClassicState;
import io.tidemark.engine.group.ClassicState.Phase;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.GroupEpoch;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.engine.group.Groups;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.v1.ShareState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A result is a list of "offset key value" in hexadecimal, followed by the offset at which the reader continues. */
class OffsetsTranslationTest {
    private static final PartitionKey LIVE = new PartitionKey(new UUID(1, 1), 7);
    private static final PartitionKey DELETED = new PartitionKey(new UUID(2, 2), 0);
    private static final String OFFSET_KEY = "0001" + "000167" + "000174" + "00000007";
    private static final String GROUP_KEY = "0002" + "000167";

    private ByteString log = ByteString.EMPTY;
    private long endOffset;
    private Groups groups = Groups.NONE;

    @Test
    void commitsAndTombstonesKeepTheirOffsetsAndEverythingElseIsAGap() {
        append(1, new GroupRecord.Began(1, 1), commit(LIVE, new CommittedOffset(5, 3, "m", 9)));
        append(1, commit(DELETED, new CommittedOffset(5, 3, "", 9)), commit(DELETED, null));
        append(2, commit(LIVE, new CommittedOffset(6, CommittedOffset.MIRRORED, "", 9)));
        append(2, commit(LIVE, new CommittedOffset(7, 3, "", 9, 10, null)));
        append(2, commit(LIVE, new CommittedOffset(8, 3, "", 9, -1, ShareState.getDefaultInstance())));
        append(2, commit(LIVE, null), new GroupRecord.User("g", "alice"));

        assertThat(read(0))
                .containsExactly(
                        "1 " + OFFSET_KEY + " 0003" + int64(5) + "00000003" + "00016d" + int64(9),
                        "4 " + OFFSET_KEY + " 0003" + int64(6) + "ffffffff" + "0000" + int64(9),
                        "5 " + OFFSET_KEY + " 0001" + int64(7) + "0000" + int64(9) + int64(10),
                        "7 " + OFFSET_KEY + " null",
                        "9");
        assertThat(read(8)).containsExactly("9");
    }

    @Test
    void onlyTheCurrentGenerationOfAGroupHasARecord() {
        rebalance(1, "a", "");
        assertThat(read(0))
                .containsExactly(
                        "4 " + GROUP_KEY + " 0001" + "000163" + "00000001" + "000172" + "000161" + "00000001" + "000161"
                                + "000169" + "000168" + "00000002" + "00000001" + "0000000173" + "0000000178",
                        "5");

        rebalance(2, "a", "");
        assertThat(offsets(read(0))).containsExactly("9", "10");

        append(1, state(Phase.PREPARING, "a"));
        assertThat(read(0)).containsExactly("11");

        append(1, new ClassicRecord.Joined("g", "a", null), epoch(3, ""), state(Phase.EMPTY, ""));
        assertThat(read(0))
                .containsExactly("13 " + GROUP_KEY + " 0001" + "000163" + "00000003" + "ffffffff" + "00000000", "14");

        append(1, new ClassicRecord.State("g", null));
        assertThat(read(0)).containsExactly("14 " + GROUP_KEY + " null", "15");
    }

    @Test
    void aStaticMemberThatReplacesAnotherGivesANewRecord() {
        rebalance(1, "a", "s");
        append(1, new ClassicRecord.Joined("g", "b", member("t", 1)), assignment("b"));

        assertThat(read(5))
                .first()
                .asString()
                .startsWith("6 " + GROUP_KEY + " 0003")
                .contains("000162" + "000174");
    }

    @Test
    void aReadEndsBeforeAGroupThatTheCoordinatorHasNotApplied() {
        append(1, commit(LIVE, null));
        rebalance(1, "a", "");
        append(1, commit(LIVE, null));

        assertThat(new OffsetsTranslation(log, 0).groupsNeededThrough()).isEqualTo(6);
        assertThat(offsets(read(0, null, bytes -> true))).containsExactly("0", "5");
        assertThat(read(5, null, bytes -> true)).isEmpty();
        assertThat(new OffsetsTranslation(log, 6).groupsNeededThrough()).isZero();
    }

    @Test
    void aReadWithoutRoomContinuesAtTheFirstRecordThatItLeftOut() {
        append(1, commit(LIVE, null), new GroupRecord.User("g", "alice"), commit(LIVE, null), commit(LIVE, null));
        AtomicInteger room = new AtomicInteger(1);

        assertThat(offsets(read(0, groups, bytes -> room.getAndDecrement() > 0)))
                .containsExactly("0", "2");
        assertThat(offsets(read(2))).containsExactly("2", "3", "4");
    }

    @Test
    void aGroupThatIsTooLargeStopsNoReader() {
        rebalance(1, "a", "");
        append(1, new ClassicRecord.Joined("g", "a", member("", OffsetsTranslation.GROUP_MAX_BYTES)));

        assertThat(read(0)).containsExactly("6");
    }

    @Test
    void corruptionDoesNotGetAValidChecksum() {
        append(1, commit(LIVE, new CommittedOffset(5, 3, "m", 9)));
        byte[] damaged = log.toByteArray();
        damaged[damaged.length - 2] ^= 1;

        assertThatThrownBy(() -> new OffsetsTranslation(ByteString.copyFrom(damaged), 0))
                .isInstanceOf(CorruptBatchException.class);
    }

    private void rebalance(int generation, String memberId, String instanceId) {
        append(1, new ClassicRecord.Joined("g", memberId, member(instanceId, 1)));
        append(1, epoch(generation, "r"), state(Phase.COMPLETING, memberId));
        append(1, assignment(memberId), state(Phase.STABLE, memberId));
    }

    private static ClassicMember member(String instanceId, int subscriptionBytes) {
        ByteString subscription = ByteString.copyFromUtf8("s".repeat(subscriptionBytes));
        return new ClassicMember(instanceId, "i", "h", 1, 2, List.of(new ClassicMember.Protocol("r", subscription)));
    }

    private static GroupRecord assignment(String memberId) {
        return new ClassicRecord.Assignment("g", memberId, ByteString.copyFromUtf8("x"));
    }

    private static GroupRecord epoch(int generation, String protocol) {
        return new GroupRecord.Epoch("g", new GroupEpoch(generation, -1, protocol));
    }

    private static GroupRecord state(Phase phase, String leaderId) {
        return new ClassicRecord.State("g", new ClassicState(phase, "c", leaderId));
    }

    private static GroupRecord commit(PartitionKey key, @Nullable CommittedOffset value) {
        return new GroupRecord.Offset("g", key, value);
    }

    private void append(int leaderEpoch, GroupRecord... records) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        for (GroupRecord record : records) {
            batch.append(1_000, GroupRecordCodec.key(record), GroupRecordCodec.value(record), List.of());
            groups = groups.with(record);
        }
        log = log.concat(ByteString.copyFrom(batch.build(endOffset, leaderEpoch)));
        endOffset += records.length;
    }

    private List<String> read(long fetchOffset) {
        return read(fetchOffset, groups, bytes -> true);
    }

    private List<String> read(long fetchOffset, @Nullable Groups applied, LongPredicate reserve) {
        ByteString translated = new OffsetsTranslation(log, fetchOffset)
                .translate(
                        new OffsetsTranslation.Inputs(id -> id.equals(LIVE.topicId()) ? "t" : null, applied, reserve));
        List<String> lines = new ArrayList<>();
        long nextOffset = -1;
        for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(translated.toByteArray()))
                .batches()) {
            batch.ensureValid();
            batch.forEach(record -> {
                assertThat(record.timestamp()).isEqualTo(1_000);
                lines.add(record.offset() + " " + hex(record.key()) + " " + hex(record.value()));
            });
            nextOffset = batch.nextOffset();
        }
        if (nextOffset >= 0) {
            lines.add(String.valueOf(nextOffset));
        }
        return lines;
    }

    private static List<String> offsets(List<String> lines) {
        return lines.stream().map(line -> line.split(" ", 2)[0]).toList();
    }

    private static String hex(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(Utils.toArray(bytes));
    }

    private static String int64(long value) {
        return HexFormat.of().toHexDigits(value);
    }
}
